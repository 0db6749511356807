// SPDX-License-Identifier: Apache-2.0
// The CSS of the overview pages.
export const OVERVIEW_STYLE = `
.ov-attention { margin-top: -1rem; font-size: 1.0625rem; }
.ov-attention li { padding-block: .1875rem; overflow-wrap: anywhere; } .lead a { overflow-wrap: anywhere; }
.ov-versions .sheet { table-layout: fixed; } .ov-versions li + li { margin-top: .25rem; } .ov-versions li > :is(a, span):first-child { margin-right: .375rem; }
.ov-line { max-width: none; padding-block: .5625rem; border-top: 1px solid var(--hair); } .ov-line summary { padding-block: 0; } .ov-line summary .mark, #health summary .mark { font-size: inherit; white-space: normal; } .ov-line .ov-sheet { padding-block: 1rem; }
.ov-legend { display: flex; flex-wrap: wrap; gap: .25rem 1.25rem; max-width: none; margin-bottom: .75rem; font-size: .875rem; }
.ov-trend summary { color: var(--pen); font-size: .875rem; } .ov-trend .sheet { max-width: 32rem; }
.ov-filter { padding-block: 1.25rem; }
.ov-figure { position: relative; } .ov-figure .csv { position: absolute; right: 0; bottom: 0; margin: 0; padding-block: .5625rem; } .ov-figure details[open] + .csv { position: static; }
.ov-more { display: block; margin-top: .375rem; }
.ov-sort { display: flex; flex-wrap: wrap; align-items: baseline; gap: .5rem 2.5rem; margin-bottom: 1.5rem; font-size: .875rem; } .ov-sort b { font-size: .8125rem; font-weight: 600; } .ov-sort .tabs ul { gap: 0 .875rem; }
.ov-sheet .sheet td:not(.figure) > div { min-width: 0; } .ov-sheet .sheet td { overflow-wrap: break-word; } .ov-sheet .sheet td code { overflow-wrap: anywhere; }
.ov-sheet .sheet td:has(.mark, time) { min-width: 6rem; }
@media (min-width: 75rem) { .ov-sheet thead th, .ov-line .ov-sheet tbody th a { white-space: nowrap; } }
@media (max-width: 45.99rem) { .ov-trend .chart { font-size: .625rem; } .ov-figure .minor { display: none; } }`;
