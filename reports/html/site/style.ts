// SPDX-License-Identifier: Apache-2.0
// The style sheet of the web UI. It adds navigation, tables, charts and forms to the style of reports.
import { CONTROLS_STYLE } from '../controls/style.ts';
import { STYLE } from '../style.ts';

const FRAME = `
:root { --added: light-dark(#e0f2e4, #17321f); }
.top, main, footer { padding-inline: max(clamp(1rem, 3.5vw, 2.5rem), calc(50% - 41rem)); }
.top { flex-wrap: wrap; justify-content: flex-start; gap: .25rem 1.5rem; padding-block: .625rem; }
a.brand { text-decoration: none; } main:focus { outline: 0; }
.skip { position: absolute; left: -99rem; } .skip:focus { left: 1rem; padding: .5rem; background: var(--paper); z-index: 2; }
.search { flex: 1 1 6rem; max-width: 18rem; margin-left: auto; } .search + .account { margin-left: 0; }
.search input { width: 100%; min-height: 2rem; padding: .25rem .625rem; border: 1px solid var(--rule); border-radius: 3px; background: var(--paper); color: var(--ink); font: inherit; } .search ::placeholder { color: var(--quiet); }
.account { margin-left: auto; display: flex; flex-wrap: wrap; align-items: center; gap: .25rem 1rem; min-width: 0; overflow-wrap: anywhere; }
.account button, button.link { min-height: 1.75rem; padding: 0; border: 0; background: none; font-weight: 400; text-decoration: underline 1px; text-underline-offset: .18em; }
.tabs ul { display: flex; flex-wrap: wrap; gap: 0 1.25rem; }
.tabs a { display: block; padding-block: .375rem; border-bottom: 2px solid transparent; color: var(--quiet); text-decoration: none; overflow-wrap: anywhere; }
.tabs a:hover { color: var(--ink); } .tabs [aria-current] { border-color: var(--pen); color: var(--ink); font-weight: 600; }
.verdict { grid-template-columns: minmax(0, 1fr); gap: 1.5rem 3rem; padding-block: 2rem; } .verdict > .tabs { margin-bottom: -2rem; }
.above { margin-bottom: .25rem; color: var(--quiet); } h1 code { font-size: .85em; font-weight: 600; }
.notice { max-width: none; padding-block: .75rem; border-bottom: 1px solid var(--hair); }
#live:has(a) { position: fixed; right: 1rem; bottom: 1rem; margin-left: 1rem; padding: .625rem 1rem; border: 1px solid var(--rule); border-radius: 3px; background: var(--paper); color: var(--ink); }
p, li, dd { overflow-wrap: break-word; } time { white-space: nowrap; } .quiet { color: var(--quiet); }
.stack > * + * { margin-top: 1.25rem; }
.lines .yours b { border-bottom: 2px dashed var(--pen); color: var(--pen); } .lines time { white-space: normal; }
.empty { padding: 1rem; border: 1px dashed var(--rule); border-radius: 3px; } .command code { font: inherit; }
.older { margin-top: 1.25rem; } .csv { margin-top: .625rem; font-size: .8125rem; }`;

const TABLES = `
.sheet { width: 100%; border-collapse: collapse; font-size: .875rem; font-variant-numeric: tabular-nums; }
.sheet th, .sheet td { padding: .5rem 1.25rem .5rem 0; border-top: 1px solid var(--hair); text-align: left; vertical-align: baseline; }
.sheet tbody th { font-weight: 600; overflow-wrap: anywhere; } .sheet tr > :last-child { padding-right: 0; }
.sheet thead th { padding-top: 0; border: 0; color: var(--quiet); font-size: .8125rem; font-weight: 400; vertical-align: bottom; }
.sheet .figure { text-align: right; } .sheet small { display: block; font-weight: 400; } .sheet small code { font-size: .75rem; }
.sheet td { overflow-wrap: anywhere; }
@media (min-width: 46rem) { .sheet .figure + :not(.figure) { padding-left: 1rem; } .sheet tbody th { min-width: 9rem; } .sheet td:not(.figure) > div { min-width: 5.5rem; } }
@media screen and (max-width: 45.99rem) {
  .sheet, .sheet tbody, .sheet tbody tr, .sheet tbody th { display: block; }
  .sheet thead { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }
  .sheet tbody tr { padding-block: .625rem; border-top: 1px solid var(--hair); } .sheet tbody tr:first-child { padding-top: 0; border: 0; }
  .sheet tbody th, .sheet td { padding: .125rem 0; border: 0; }
  .sheet td { display: grid; grid-template-columns: 7rem minmax(0, 1fr); gap: .75rem; align-items: baseline; } .sheet td.figure { text-align: left; }
  .sheet td::before { content: attr(data-label) / ""; color: var(--quiet); font-size: .8125rem; }
  .sheet td.figure:is(.figure + *, :has(+ .figure)) { display: inline-grid; grid-template-columns: auto; gap: 0; min-width: 4rem; padding-right: 1rem; }
  .sheet tr > td.figure:last-child { padding-right: 0; }
  .sheet td:has(> div:empty) { display: none !important; }
}`;

const CHARTS = `
.chart { display: block; width: 100%; overflow: visible; font-size: .75rem; fill: var(--ink); text-anchor: middle; }
.chart .axis { fill: var(--quiet); } .chart line { stroke: var(--rule); } .chart pattern path { stroke: var(--pen); stroke-width: 1.5; }
.chart .last { text-anchor: end; } .chart .series { fill: var(--pen); } .chart .denials { fill: var(--deny); } .chart .waivers { fill: url(#hatch); stroke: var(--pen); }
.spark { vertical-align: middle; fill: none; stroke: var(--ink); stroke-width: 1.5; stroke-linejoin: round; } .spark circle { fill: var(--ink); stroke: none; }
.meter { display: block; width: 7rem; height: .375rem; margin-top: .375rem; background: var(--hair); fill: var(--ink); }
.diff + .diff { margin-top: .75rem; }
.diff pre > * { display: block; padding: 0 .75rem 0 2rem; text-indent: -2rem; text-decoration: none; } .diff pre i { width: 2rem; padding-right: .625rem; }
.diff del { background: var(--hit); } .diff ins { background: var(--added); }
.log { max-height: 70vh; padding: .625rem .75rem; overflow-y: auto; background: var(--shade); white-space: pre-wrap; }`;

const FORMS = `
button, .button { display: inline-block; min-height: 2.5rem; padding: .5rem 1rem; border: 1px solid var(--pen); border-radius: 3px; background: var(--paper); color: var(--pen); font: inherit; font-size: .875rem; font-weight: 600; line-height: 1.55; text-decoration: none; cursor: pointer; }
button:hover, .button:hover { background: var(--shade); }
.primary { background: var(--pen); color: var(--paper); } .primary:hover, .button.primary:hover { background: color-mix(in srgb, var(--pen) 85%, var(--ink)); }
.field { display: block; min-width: 0; max-width: 44rem; } .field > span { font-size: .875rem; font-weight: 600; } .field > small { display: block; margin-top: .25rem; }
.field :is(input, select, textarea) { display: block; width: 100%; min-height: 2.5rem; margin-top: .25rem; padding: .4375rem .625rem; border: 1px solid var(--rule); border-radius: 3px; background: var(--paper); color: inherit; font: inherit; }
textarea { resize: vertical; } form:not(.filter) > .field { margin-bottom: 1rem; }
.filter, .buttons { display: flex; flex-wrap: wrap; align-items: center; gap: .75rem 1rem; max-width: none; } .filter { align-items: end; } .filter .field { flex: 1 1 9rem; max-width: 16rem; }`;

const SIZES = `
@media (max-width: 61.99rem) { .top nav { order: 1; flex-basis: 100%; } .top .tabs ul { gap: 0 1rem; } }
@media screen and (min-width: 120rem) { html { font-size: clamp(1rem, .95vw, 2.25rem); } }
@media print { .top nav, .account, form, .csv, .older, #live { display: none; } .sheet tr { break-inside: avoid; } }`;

export const SITE_STYLE = [STYLE, CONTROLS_STYLE, FRAME, TABLES, CHARTS, FORMS, SIZES].join('');

/** The icon in the browser's tab. */
export const ICON =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 24 24"><rect width="24" height="24" rx="4" fill="#fcfdfb"/><g fill="none" stroke="#141b17" stroke-width="2.6"><path d="M3 20h18M5.5 15.5 9.5 4"/><path stroke="#2147bd" d="m13 15.5 4-11.5"/></g></svg>';
