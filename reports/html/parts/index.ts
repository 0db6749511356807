// SPDX-License-Identifier: Apache-2.0
// The HTML components of the web UI: charts, diffs, forms, signature lines, tables, text and times. They use no inline style and no script,
// so they work under a strict Content Security Policy.
// A function named `…Part` returns HTML, and one named `…Text` plain text. `html` is the template that escapes its values. `mark` is an
// icon with a label, `facts` a definition list, and `fold` content to unfold. `tableOf` builds a table for `tablePart` or `tableCsv`.
// `olderPart` links to the next page, `listed` writes "a, b and c", and `FORM_TOKEN` names the field with the CSRF token.
export { type Html, html, type Part } from '../html.ts';
export { type Mark, mark, severityMark } from '../marks.ts';
export { facts, fold, section } from '../page.ts';
export { capitalised, plural } from '../report/words.ts';
export { barsPart, meterPart, seriesPart, sparkPart } from './charts.ts';
export { type DiffLine, diffLinesPart } from './diff.ts';
export {
  areaField,
  FORM_TOKEN,
  filterForm,
  hiddenField,
  inputField,
  postForm,
  selectField,
} from './forms.ts';
export { linesPart, type SignatureLine } from './lines.ts';
export { type Cell, type Column, type Table, tableCsv, tableOf, tablePart } from './table.ts';
export {
  commandPart,
  emptyPart,
  headline,
  type Link,
  listed,
  olderPart,
  shortDigest,
  tabsPart,
} from './text.ts';
export { dayText, durationText, momentText, timePart } from './time.ts';
