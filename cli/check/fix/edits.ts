// SPDX-License-Identifier: Apache-2.0
// For `check --fix`: finds the files that a fix must change, and makes their new texts. A rendered object is fixed in the resource, patch or
// values that it comes from, and never in a template, a packed chart or fetched content.
import { existsSync } from 'node:fs';
import { type FixProposal, fixFile, proposalAt, type TextPart } from '../../../engine/fix/index.ts';
import type { Source } from '../../../engine/index.ts';
import { isRemoteName } from '../../../engine/location.ts';
import { locate } from '../../../engine/manifest/index.ts';
import type { YamlReader } from '../../../engine/toolchain/yaml.ts';
import { readSource } from '../../../project/files/read.ts';
import type { FixOffer, UnappliedFix } from './offers.ts';
import { realFile } from './write.ts';

/** A change of one file. `path` is the real path of that file. */
interface Edit {
  readonly path: string;
  readonly file: Source;
  readonly proposal: FixProposal;
}

/** A fix with the changes of files that it needs. */
export interface PlacedFix extends FixOffer {
  readonly edits: readonly Edit[];
}

export const isRendered = ({ source }: FixOffer): boolean => source.origins !== undefined;

const FETCHED = 'its object is fetched: add a patch that sets the field';
const UNKNOWN =
  'no value or file of this repository is known to set the field: change the template, or add a patch';

/** Returns the function that finds the edits of a fix. The renderer of the check must still be open. */
export function openPlacer(reader: YamlReader): (offer: FixOffer) => Promise<PlacedFix | UnappliedFix> {
  const files = new Map<string, Source>();
  const edits = new Map<string, Edit>();
  const fileOf = (name: string, read: () => Source): Omit<Edit, 'proposal'> => {
    const path = realFile(name);
    const file = files.get(path) ?? read();
    files.set(path, file);
    return { path, file };
  };
  // Overlays that share a file ask for the same edit.
  const once = (edit: Edit): Edit => {
    const { rule: _any, ...change } = edit.proposal;
    const key = JSON.stringify([edit.path, change]);
    if (!edits.has(key)) edits.set(key, edit);
    return edits.get(key) ?? edit;
  };
  return async (offer) => {
    const { finding, source, document, fix } = offer;
    const { rule } = finding;
    if (!isRendered(offer)) {
      const proposal = { rule, index: document.index, pointer: document.pointer, fix };
      if (isRemoteName(source.name)) return { finding, reason: FETCHED };
      return { ...offer, edits: [once({ ...fileOf(source.name, () => source), proposal })] };
    }
    const pointer = finding.path ?? '';
    const location = locate(source, document, pointer);
    const changes = fix.filter(({ op }) => op !== 'test');
    const traces = await Promise.all(
      changes.map(({ path }) => source.trace?.({ document, pointer, location, wanted: path })),
    );
    const own: Edit[] = [];
    for (const [index, operation] of changes.entries()) {
      const slot = traces[index]?.slot;
      if (slot === undefined) return { finding, reason: UNKNOWN };
      if (isRemoteName(slot.file) || !existsSync(slot.file)) return { finding, reason: FETCHED };
      if (slot.file.endsWith('.gotmpl'))
        return { finding, reason: `${JSON.stringify(slot.file)} is a template: set the value there by hand` };
      const edit = fileOf(slot.file, () => readSource(slot.file));
      const proposal = proposalAt(edit.file, { rule, operation, object: document.value, slot }, reader);
      if (typeof proposal === 'string') return { finding, reason: proposal };
      own.push(once({ ...edit, proposal }));
    }
    return { ...offer, edits: own };
  };
}

/** A file with its text before and after the `fixes`. */
export interface DraftedFile {
  readonly path: string;
  readonly file: Source;
  readonly parts: readonly TextPart[];
  readonly fixes: readonly PlacedFix[];
}

export interface Draft {
  readonly files: readonly DraftedFile[];
  readonly refused: ReadonlyMap<PlacedFix, string>;
}

/** Makes the texts of all files that change. A fix of which one edit is refused is left out whole. */
export function draftOf(fixes: readonly PlacedFix[], reader: YamlReader): Draft {
  const refused = new Map<PlacedFix, string>();
  const edits = fixes.flatMap((fix) => fix.edits.map((edit) => ({ ...edit, fix })));
  const files = [...Map.groupBy(edits, ({ file }) => file)].flatMap(([file, own]): readonly DraftedFile[] => {
    const fixed = fixFile(file, [...new Set(own.map(({ proposal }) => proposal))], reader);
    for (const { fix, proposal } of own) {
      const reason = fixed.refused.get(proposal);
      if (reason !== undefined) refused.set(fix, reason);
    }
    const done = [...new Set(own.map(({ fix }) => fix))].filter((fix) => !refused.has(fix));
    const isSame = fixed.parts.every(({ before, after }) => before === after);
    return isSame ? [] : [{ path: own[0]?.path ?? '', file, parts: fixed.parts, fixes: done }];
  });
  if ([...refused.keys()].every((fix) => fix.edits.length === 1)) return { files, refused };
  const rest = draftOf(
    fixes.filter((fix) => !refused.has(fix)),
    reader,
  );
  return { files: rest.files, refused: new Map([...refused, ...rest.refused]) };
}
