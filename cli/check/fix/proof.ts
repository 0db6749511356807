// SPDX-License-Identifier: Apache-2.0
// For `check --fix`: renders and evaluates again with the fixed files, before any is written. Only a set of fixes that has passed as a
// whole is returned. So a wrong guess about which fix is at fault may cost a fix or a round, but never lets a bad one through.
import { withDrafts } from '../../../base/files/drafts.ts';
import { textOf } from '../../../engine/fix/index.ts';
import { EngineError } from '../../../engine/index.ts';
import type { YamlReader } from '../../../engine/toolchain/yaml.ts';
import { type Draft, draftOf, isRendered, type PlacedFix } from './edits.ts';
import { type CheckState, type SideEffect, sideEffectsOf, stateOf } from './effects.ts';
import type { Scope } from './scopes.ts';
import { realFile } from './write.ts';

interface ProofOptions {
  /** The checks that the fixes come from. */
  readonly scopes: readonly Scope[];
  /** Runs the other checks that may see the same files. */
  readonly others: () => Promise<readonly Scope[]>;
  readonly reader: YamlReader;
}

/** What went wrong in one round, with the fixes that may have caused it. */
interface Fault {
  readonly reason: string;
  readonly suspects: readonly PlacedFix[];
}

/** Each round is a whole check, although only the changed parts are rendered again. */
const ROUNDS_MAX = 40;
const UNPROVED = 'the finding stays when the change is rendered: set the field by hand';

/** The files with all fixes that are proved, and the reasons for the others. Fixes of plain manifests alone need no rendering. */
export async function proved(fixes: readonly PlacedFix[], options: ProofOptions): Promise<Draft> {
  const { reader } = options;
  if (!fixes.some(isRendered)) return draftOf(fixes, reader);
  const faultsOf = openTrial(options);
  const refused = new Map<PlacedFix, string>();
  let [passed, tried, waiting]: [Draft['files'], readonly PlacedFix[], PlacedFix[]] = [[], fixes, []];
  for (let round = 0; round < ROUNDS_MAX && tried.length > 0; round++) {
    const kept = [...new Set(passed.flatMap((file) => file.fixes))];
    const draft = draftOf([...kept, ...tried], reader);
    for (const [fix, reason] of draft.refused) refused.set(fix, reason);
    tried = tried.filter((fix) => !refused.has(fix));
    const faults = tried.length === 0 ? [] : await faultsOf(draft, tried);
    if (faults.length === 0) [passed, tried] = [draft.files, []];
    const out = new Set<PlacedFix>();
    for (const { reason, suspects } of faults) {
      // One change often shows in several objects.
      if (suspects.some((fix) => out.has(fix))) continue;
      const changes = [...new Set(suspects.map(changeOf))];
      const half = new Set(changes.slice(Math.floor(changes.length / 2)));
      const isInnocent = (fix: PlacedFix): boolean => reason === UNPROVED && !suspects.includes(fix);
      for (const fix of tried.filter((one) => half.has(changeOf(one)) && !isInnocent(one))) {
        out.add(fix);
        if (changes.length === 1) refused.set(fix, reason);
        else waiting.push(fix);
      }
    }
    tried = tried.filter((fix) => !out.has(fix));
    if (tried.length === 0) [tried, waiting] = [[...new Set(waiting)].filter((fix) => !refused.has(fix)), []];
  }
  for (const fix of [...tried, ...waiting])
    refused.set(fix, 'too many other fixes failed before it: run the command again');
  return { files: passed, refused };
}

/** Several findings may ask for the same change of a shared file. */
const changeOf = ({ edits }: PlacedFix): string =>
  JSON.stringify(edits.map(({ path, proposal }) => [path, proposal]));

/** Returns the function that tries a draft. `tried` are those of its fixes that have not passed yet. */
function openTrial({
  scopes,
  others,
}: ProofOptions): (draft: Draft, tried: readonly PlacedFix[]) => Promise<readonly Fault[]> {
  const states = new Map(scopes.map((scope) => [scope, stateOf(scope.evaluated)]));
  let further: readonly Scope[] | undefined;
  const faultsIn = async (
    some: readonly Scope[],
    { files }: Draft,
    tried: readonly PlacedFix[],
  ): Promise<readonly Fault[]> => {
    const drafts = new Map(files.map((file) => [file.path, Buffer.from(textOf(file))]));
    const faults: Fault[] = [];
    for (const [scope, before] of [...states].filter(([one]) => some.includes(one))) {
      const after = await withDrafts(drafts, () => stateAfter(scope));
      for (const fix of tried.filter((one) => one.scope === scope && isRendered(one))) {
        const findings = after.objects.get(before.keys.get(fix.document) ?? '')?.findings ?? [];
        const { rule, message } = fix.finding;
        if (findings.some((one) => one.rule === rule && one.message === message))
          faults.push({ reason: UNPROVED, suspects: [fix] });
      }
      for (const effect of sideEffectsOf(before, after, [...states.values()]))
        faults.push({ reason: effect.reason, suspects: suspectsOf(effect, scope, tried) });
    }
    return faults;
  };
  return async (draft, tried) => {
    const faults = await faultsIn(scopes, draft, tried);
    if (faults.length > 0) return faults;
    further ??= await others();
    for (const scope of further) if (!states.has(scope)) states.set(scope, stateOf(scope.evaluated));
    return faultsIn(further, draft, tried);
  };
}

/** A check of a single chart or overlay ends with the error of its rendering. */
async function stateAfter({ again }: Scope): Promise<CheckState> {
  try {
    return stateOf(await again());
  } catch (error) {
    if (!(error instanceof EngineError) || !/^(?:RENDER|INPUT)_/.test(error.code)) throw error;
    return {
      objects: new Map(),
      gaps: (error.problems.length > 0 ? error.problems : [error]).map(({ message }) => message),
    };
  }
}

/** The fixes that most likely have caused an effect: those of the same rendering or of its files, and among these, those of the field. */
function suspectsOf(
  { file, field }: SideEffect,
  { evaluated }: Scope,
  tried: readonly PlacedFix[],
): readonly PlacedFix[] {
  const { rendering, origins = [] } = evaluated.sources.find(({ name }) => name === file) ?? {};
  const files = new Set(
    [...new Set(origins.map((one) => one.file)), ...(rendering?.values ?? [])].map(realFile),
  );
  const isNear = ({ source, edits }: PlacedFix): boolean =>
    source.name === file || edits.some(({ path }) => files.has(path));
  const isOfChart = ({ source }: PlacedFix): boolean =>
    rendering !== undefined && source.rendering?.path === rendering.path;
  const sets = ({ fix }: PlacedFix): boolean =>
    field !== undefined && JSON.stringify(fix).split(/[/"]/).includes(field);
  const related = [tried.filter(isNear), tried.filter(isOfChart)];
  return (
    [...related.map((some) => some.filter(sets)), ...related, tried.filter(sets)].find(
      ({ length }) => length > 0,
    ) ?? tried
  );
}
