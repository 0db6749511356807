// SPDX-License-Identifier: Apache-2.0
// Traces findings in rendered objects back to the lines that people edit.
//
// - `template` splits a Go template. `references` and `scopes` tell which values its actions read.
// - `marks` adds marks to a template, and `outputs` renders the marked templates beside the others. `packed` handles packed charts.
// - `decided` finds the actions that write a value, and `reads` the chart value behind them.
// - `behind` names the value of any field: from those actions, from the template's `outline`, or by its `likeness` to the user's values.
// - `layers` lists the values files and flags, and `values` finds the one that sets this value.
// - `chart` puts all of this together.
// - `resource` does the same for Kustomize folders: `patches` reads their patches, `steps` finds values in them, and `slot` the place for a fix.
// `traceChart` and `traceFolder` return the function that adds these lines to a finding. `asFolder` removes archives from a chart's paths.
export { traceChart } from './chart.ts';
export { SUFFIX as MARKED_SUFFIX } from './outputs.ts';
export { asFolder } from './packed.ts';
export type { Kustomization } from './patches.ts';
export { traceFolder } from './resource.ts';
