// SPDX-License-Identifier: Apache-2.0
// Shows stored objects as YAML: lines.ts writes the lines, hidden.ts hides secrets, excerpt.ts picks lines, compare.ts diffs two versions.
// `credentialsIn` finds the values to hide, and `withoutHidden` removes them from a message. `lineAt` finds the line of a JSON pointer.
// amounts.ts spells quantities as people write them.

export { HIDDEN } from '../report/excerpt.ts';
export { amountOf } from './amounts.ts';
export { changedLines } from './compare.ts';
export { linesAround, trimmed } from './excerpt.ts';
export { credentialsIn } from './hidden.ts';
export { lineAt, withoutHidden, type YamlLine, yamlLinesOf } from './lines.ts';
