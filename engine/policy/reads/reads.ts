// SPDX-License-Identifier: Apache-2.0
// Finds out, with the compiler's help, which input rules are written for and which data someone has to provide.
import { EngineError } from '../../error.ts';
import type { RegoSource, RegoToolchain } from '../../toolchain/rego.ts';
import { reference } from '../entrypoint.ts';
import { type Entry, isNative } from '../rule.ts';
import { inputReadsIn, memberOfDoubt, memberOfWhole, textOfRules } from './arguments.ts';
import { haveOneStyle, type InputRead, mayHaveForms, withStyles } from './forms.ts';
import { type InventoryKinds, inventoryKindsIn } from './inventory.ts';
import { mentionedIn, segmentsOf } from './references.ts';

/**
 * A document that rules read and no rule defines, such as `data.a.b`, with the first place that mentions it. It can
 * also be `input.request` or `input.review` if the input may lack them.
 */
export interface DataRead {
  readonly reference: string;
  readonly file: string;
  /** Absent for a compiled module. */
  readonly line?: number;
  /** For `data.inventory`: the kinds that rules read from it. */
  readonly kinds?: InventoryKinds;
}

/** Entries with their styles, and the data that they read. */
export interface Readings {
  readonly entries: readonly Entry[];
  readonly reads: readonly DataRead[];
}

/**
 * Finds out what entries read. Most policies read only the object, which their text shows without the compiler. For
 * sources that do not compile, the result is empty, and the later compilation reports the error.
 * @throws {EngineError} POLICY_COMPILE if a rule reads members that no single input has
 */
export async function readingsOf(
  sources: readonly RegoSource[],
  entries: readonly Entry[],
  toolchain: RegoToolchain,
): Promise<Readings> {
  const own = sources.filter(({ text }) => !/^package\s+countersign\.lib\b/m.test(text));
  const hasForms = entries.some(({ rule }) => !isNative(rule.style)) && mayHaveForms(own);
  const mayRead =
    own.some(readsData) || sources.some((one) => mentionedIn(one).some(([first]) => first === 'inventory'));
  if (entries.length === 0 || !(hasForms || mayRead)) return { entries, reads: [] };
  const asked = (some: readonly Entry[]): Promise<InputRead> => readBy(sources, some, toolchain);
  const all = await asked(entries);
  const reads = all.base
    .filter((base) => base.startsWith('data') && !base.startsWith('data.countersign.'))
    .map((base) => placed(base, own))
    .map((read) =>
      segmentsOf(read.reference)[0] === 'inventory' && all.inventoryKinds
        ? { ...read, kinds: all.inventoryKinds }
        : read,
    );
  if (!hasForms) return { entries, reads };
  const known = new Map<string, InputRead>();
  const learn = async (some: readonly Entry[], read: InputRead): Promise<void> => {
    if (some.length === 1 || haveOneStyle(some, read, own)) {
      for (const { key } of some) known.set(key, read);
      return;
    }
    const middle = Math.ceil(some.length / 2);
    for (const half of [some.slice(0, middle), some.slice(middle)]) await learn(half, await asked(half));
  };
  await learn(entries, all);
  const readOf = ({ key }: Entry): InputRead => known.get(key) ?? { base: [] };
  const styled = withStyles(entries, readOf, own);
  const isUnclear = styled.some(
    (entry) => entry.rule.style === 'conftest' && readOf(entry).base.includes('input'),
  );
  return { entries: styled, reads: isUnclear ? [...reads, ...formsOfArguments(own)] : reads };
}

/** Returns the members that functions read from an argument that may be the whole input. */
const formsOfArguments = (sources: readonly RegoSource[]): readonly DataRead[] =>
  sources.flatMap(({ file, text }) => {
    const members = text.split('\n').map(memberOfDoubt);
    const line = members.findIndex((member) => member !== undefined);
    return line < 0 ? [] : [{ reference: `input.${members[line]}`, file, line: line + 1 }];
  });

const readsData = (source: RegoSource): boolean =>
  /(?<![\w.])data\[/.test(source.text) ||
  mentionedIn(source).some(([first]) => first !== undefined && first !== 'countersign');

async function readBy(
  sources: readonly RegoSource[],
  entries: readonly Entry[],
  toolchain: RegoToolchain,
): Promise<InputRead> {
  const query = entries.map(({ path }) => reference(path)).join('; ');
  try {
    const { base, virtual } = await toolchain.deps(sources, query);
    const text = textOfRules(virtual, sources);
    const ofWhole = memberOfWhole(text);
    // OPA leaves out `input.review.object` where the same rule reads the whole input too, as `object.get(input, …)` does.
    const isHidden = ofWhole === undefined && base.includes('input');
    const imports = sources.flatMap(
      (source) => source.text.match(/^\s*import\s+data\.inventory\b.*/gm) ?? [],
    );
    const readsInventory = base.some((one) => one.startsWith('data') && segmentsOf(one)[0] === 'inventory');
    const inventoryKinds = readsInventory ? inventoryKindsIn([...imports, text].join('\n')) : undefined;
    return {
      base: isHidden ? [...new Set([...base, ...inputReadsIn(text)])] : base,
      ofWhole,
      inventoryKinds,
    };
  } catch (error) {
    if (!(error instanceof EngineError && error.code === 'POLICY_COMPILE')) throw error;
    await refuseIfBuilt(sources, entries, toolchain, error);
    return { base: [] };
  }
}

/**
 * Throws `fault` if the sources compile nevertheless. Sources that do not compile are refused by the build that
 * follows. If they compile but their reads are unknown, a rule could get the wrong input and find nothing.
 */
async function refuseIfBuilt(
  sources: readonly RegoSource[],
  entries: readonly Entry[],
  toolchain: RegoToolchain,
  fault: EngineError,
): Promise<void> {
  const entrypoints = entries.map(({ path }) => path.join('/'));
  const isBuilt = await toolchain.build(sources, { entrypoints, optimise: 0 }).then(
    () => true,
    () => false,
  );
  if (isBuilt) throw fault;
}

/**
 * Returns the place of a reference. This is the first line with the longest matching part, because an import contains
 * only its beginning.
 */
function placed(base: string, sources: readonly RegoSource[]): DataRead {
  const path = segmentsOf(base);
  for (let length = path.length; length > 0; length--) {
    const text = `data.${path.slice(0, length).join('.')}`;
    for (const source of sources) {
      const line = source.text.split('\n').findIndex((one) => one.includes(text)) + 1;
      if (line > 0) return { reference: base, file: source.file, line };
    }
  }
  return { reference: base, file: sources[0]?.file ?? '', line: 1 };
}
