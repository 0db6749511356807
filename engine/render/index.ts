// SPDX-License-Identifier: Apache-2.0
// Renders charts and Kustomize folders into YAML streams, which are then read like files.
//
// - `render` controls the steps. `recognise` tells whether a path is a chart, a Kustomize folder or plain files.
// - `folder`, `collect` and `dependencies` read the files, within limits (`aliases`) and inside one root folder (`root`). `text` decodes
//   values files.
// - `program` encodes requests to the Go program `render`, which contains Helm's engine and Kustomize's API.
// - `thread` and `render_worker` run that program in a separate thread, with a deadline and a memory limit (`memory`).
// - `failure/` turns messages of Helm and Kustomize into errors with a code, a location and a hint.
// - `stable` finds objects that differ in each rendering, and `steady` the templates that cannot. `placeholders` marks the values that
//   a set leaves open.
// - `trace/` finds the line of a template or values file behind a finding.
// - `unseen/` warns about objects that a rendering does not show.
// - `gitops/` reads sources of Flux and Argo CD, and `after/` changes the rendered objects as Flux does.
// `planGitOps` and `planEach` say how to render such sources. `withUnstable` reports objects that differ in each rendering, and
// `refuseUnstable` refuses to record them. `rootOf` is the folder whose files a rendering may read.

export type { GitOpsOptions, Plan } from './gitops/context.ts';
export { planEach, planGitOps, type SourcePlans } from './gitops/plan.ts';
export type { ValueStep } from './program.ts';
export {
  type ChartSource,
  openRenderer,
  type RenderedStream,
  type Renderer,
  type RendererOptions,
} from './render.ts';
export { rootOf } from './root.ts';
export { refuseUnstable, withUnstable } from './stable.ts';
export type { TemplateBatch, TemplateResult } from './template.ts';
export { BESIDE, undelivered } from './unseen/index.ts';
