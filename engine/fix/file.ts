// SPDX-License-Identifier: Apache-2.0
// Writes fixes into any file of the user. Beyond what source.ts does for manifests, values and patches may be YAML inside a text, and a
// values file may be empty.
import { parseJsonBytes } from '../../base/json/parse.ts';
import { parsePointer } from '../../base/json/pointer.ts';
import type { Source } from '../manifest/document.ts';
import type { YamlReader } from '../toolchain/yaml.ts';
import type { FixProposal } from './combine.ts';
import { type FixedSource, fixSource } from './source.ts';
import { valueAt } from './values.ts';

/** Applies the fixes of all findings in one file, as `fixSource` does. */
export function fixFile(
  file: Pick<Source, 'name' | 'bytes'>,
  proposals: readonly FixProposal[],
  reader: YamlReader,
): FixedSource {
  const sections = reader.read(file.bytes, file.name);
  if (sections.length === 0) return fixEmpty(file, proposals, reader);
  const refused = new Map<FixProposal, string>();
  const texts = Map.groupBy(proposals, ({ index, inText }) => inText && `${index} ${inText}`);
  const outer = new Map((texts.get(undefined) ?? []).map((one) => [one, [one]]));
  for (const own of texts.values()) {
    const { rule = '', index = 0, inText: path } = own[0] ?? {};
    const section = sections[index];
    if (path === undefined || section === undefined) continue;
    const bytes = Buffer.from(String(valueAt(parseJsonBytes(section.json), parsePointer(path))));
    const inner = new Map(
      own.map(({ rule: code, pointer, fix }, at) => [{ rule: code, index: 0, pointer, fix }, own[at]]),
    );
    const fixed = fixFile({ name: file.name, bytes }, [...inner.keys()], reader);
    for (const [one, proposal] of inner) {
      const reason = fixed.refused.get(one);
      if (reason !== undefined && proposal !== undefined) refused.set(proposal, reason);
    }
    outer.set({ rule, index, pointer: '', fix: [{ op: 'replace', path, value: textOf(fixed) }] }, own);
  }
  const fixed = fixSource(file, [...outer.keys()], reader);
  for (const [one, reason] of fixed.refused) for (const own of outer.get(one) ?? []) refused.set(own, reason);
  return { parts: fixed.parts, refused };
}

/** The text of a file after its fixes. */
export const textOf = ({ parts }: Pick<FixedSource, 'parts'>): string =>
  parts.map(({ after }) => after).join('');

const FIRST = 'countersign-first-field: 0\n';

/** New fields need a field to follow, which is taken out again. */
function fixEmpty(
  { name, bytes }: Pick<Source, 'name' | 'bytes'>,
  proposals: readonly FixProposal[],
  reader: YamlReader,
): FixedSource {
  const before = Buffer.from(bytes).toString('utf8');
  const { parts, refused } = fixSource({ name, bytes: Buffer.from(FIRST) }, proposals, reader);
  const added = textOf({ parts }).slice(FIRST.length);
  const lineEnd = added === '' || /(?:^|\n)$/.test(before) ? '' : '\n';
  return { parts: [{ before, after: before + lineEnd + added }], refused };
}
