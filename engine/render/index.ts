// SPDX-License-Identifier: Apache-2.0
// Renders charts and Kustomize folders into YAML streams, which are then read like files.
//
// - `render` is the renderer, `source` has its types, and `recognise` tells whether a path is a chart, a Kustomize folder or plain files.
// - `chart` renders a chart with its `dependencies/`, and `kustomize/` builds a Kustomize folder. `run` has the steps that they share.
// - `remote` describes what they refer to elsewhere, `ranges` reads ranges of versions, and `foreign` names fetched content in reports.
// - `folder` reads the files, within limits (`aliases`) and inside one root folder (`root`). `text` decodes values files.
// - `program` encodes requests to the Go program `render`, which contains Helm's engine and Kustomize's API.
// - `thread` and `render_worker` run that program in a pool of threads, with a deadline and a memory limit (`memory`).
//   `cache` keeps its answers.
// - `failure/` turns messages of Helm and Kustomize into errors with a code, a location and a hint.
// - `lacking` renders a fetched chart that needs a remote schema or a cluster. `unfetched` has rules search the values of a chart that is
//   not fetched, which `patched` merges.
// - `stable` finds objects that differ in each rendering. `placeholders` marks the values that a set leaves open.
// - `trace/` finds the line of a template or values file behind a finding.
// - `unseen/` warns about objects that a rendering does not show.
// - `template` runs plain Go templates, and `helmfile/` reads the releases of helmfiles with it.
// - `included` adds the files of other repositories that a GitRepository of Flux includes.
// - `gitops/` reads sources of Flux and Argo CD, and `after/` changes the rendered objects as Flux does.
// `planGitOps` and `planEach` say how to render such sources. `withUnstable` reports objects that differ in each rendering, and
// `refuseUnstable` refuses to record them. `rootOf` is the folder whose files a rendering may read.

export type { CacheSettings } from './cache.ts';
export type { GitOpsOptions, Plan } from './gitops/context.ts';
export { applicationsOf, planEach, planGitOps, unfetchedValuesOf, withApplications } from './gitops/plan.ts';
export { renderPlan, uncheckedBy } from './gitops/run.ts';
export type { ValueStep } from './program.ts';
export {
  type ChartSource,
  openRenderer,
  type RenderedStream,
  type Renderer,
  type RendererOptions,
} from './render.ts';
export { refuseUnstable, withUnstable } from './stable.ts';
export { BESIDE, undelivered } from './unseen/index.ts';
