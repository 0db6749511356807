// SPDX-License-Identifier: Apache-2.0
// Decides whether an admitted object is the approved one (docs/reference/delivery.md). The two always differ in their bytes, because the
// API server, mutating webhooks and deployment tools change an object on its way.
// - expected.ts applies Kubernetes' defaults to approved objects, before any request. custom.ts does so for custom kinds. packed.ts
//   compresses the result.
// - walk.ts finds every gap (gap.ts) between two objects, with shape.ts and lists.ts.
// - compare.ts drops the gaps that free.ts, mutations.ts, assigned.ts (with pod.ts and owned.ts), platforms.ts or versions.ts excuse. The
//   others are differences.
// - template.ts compares the objects that controllers create with their templates, with additions.ts.
// - admitted.ts simulates an API server, for comparisons without a cluster.
// `compareContent` is the comparison, and `changesOfUpdate` lists what an update changes. `foreignImages` finds images that the record does
// not list. `marksOf` gives the labels and annotations that deployment tools add.

export { asAdmitted } from './admitted.ts';
export { type ContentComparison, changesOfUpdate, compareContent } from './compare.ts';
export { type Definition, type Definitions, definitionOf } from './custom.ts';
export { type ExpectedObject, expectObjects } from './expected.ts';
export type { Difference } from './gap.ts';
export { foreignImages, marksOf } from './mutations.ts';
export { PackedObject } from './packed.ts';
export { missingFromTemplate } from './template.ts';
