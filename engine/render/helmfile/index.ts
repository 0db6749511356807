// SPDX-License-Identifier: Apache-2.0
// Reads helmfiles, and says how to render each of their releases. No program is run, and no secret store is read.
//
// - `recognise` tells whether a file is a helmfile. `context` has the settings, and reads files below the root.
// - `state` reads one helmfile with its parts and bases, and `environment` the values that its templates see.
// - `releases` lists the releases of a helmfile and of those that it includes. `plan`, `chart`, `folder` and `values` say how to
//   render one.
// - `templates` runs the Go templates. `entry` reads YAML with places, and `lines` finds those places in a template.
// - `gaps` tracks the values that only the deploying job knows, and `hooks` the programs that it runs first.
// - `address` finds the fetched copy of a chart or file, and `remote` reads fetched bases and values.

export { type HelmfileContext, placed } from './context.ts';
export { textAt } from './entry.ts';
export { type Gap, GapError } from './gaps.ts';
export { planRelease, type ReleasePlan, unfetchedValuesOf } from './plan.ts';
export { type Listed, listReleases } from './releases.ts';
export { explainedBy } from './state.ts';
