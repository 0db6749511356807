// SPDX-License-Identifier: Apache-2.0
// Builds Kustomize folders. Kustomize has no file system, network or Helm, so it gets every file in memory.
//
// - `build` controls the steps, and `sandbox` holds the files, with each fetched repository in a folder of its own.
// - `collect` follows the kustomizations, and `address` reads their URLs. `kustomization` rewrites their entries to name the copies.
// - `chart_entries` reads `helmCharts`, `chart_source` finds the chart and values of an entry, and `inflate` renders it.
// - `rest` builds what it can of an overlay that fails, and `trace` leads from a finding to the entry behind it.
export { renderKustomize } from './build.ts';
