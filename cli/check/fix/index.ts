// SPDX-License-Identifier: Apache-2.0
// `check --fix`: evaluates, writes the fixes that rules offer into the files, and then lets the check run again.
// - `scopes` runs the checks, and `offers` finds the object of each finding. `pins` fetches image digests.
// - `edits` finds the files that a fix changes. `engine/fix` edits their text.
// - `proof` renders again with the new texts, and `effects` compares the results.
// - `write` changes the files, `patch` prints a patch instead, and `summary` reports the result.

import type { Environment } from '../../../engine/config/project.ts';
import type { Decision } from '../../../engine/index.ts';
import { registryAccess } from '../../../project/bundles/registry.ts';
import { bundleSettings } from '../../flags/bundles.ts';
import type { Fetching } from '../../inputs/fetching.ts';
import { rendererFor } from '../../inputs/renderer.ts';
import { type Io, sharingInput } from '../../io.ts';
import { withProgress } from '../../output/progress.ts';
import type { ReportTarget } from '../../output/report.ts';
import type { CheckSettings } from '../evaluate.ts';
import { type DraftedFile, openPlacer, type PlacedFix } from './edits.ts';
import type { FixMode } from './flag.ts';
import { collectFixOffers, type UnappliedFix } from './offers.ts';
import { patchOf } from './patch.ts';
import { openImagePinner, resolvePins } from './pins.ts';
import { proved } from './proof.ts';
import { everyScope, otherScopes, type Scope, scopeOf } from './scopes.ts';
import { type FixedFile, fixedText, remainingFindingsText } from './summary.ts';
import { staleReason, writeFixed } from './write.ts';

/**
 * How the check goes on after the fixes. `io` can read standard input a second time. With `--fix=diff`, `targets` has only the reports that
 * go to files, because the patch takes standard output.
 */
interface AfterFixes {
  readonly io: Io;
  readonly targets: readonly ReportTarget[];
  /** Prints the findings that must be fixed by hand. */
  readonly conclude: (decision: Decision) => void;
}

interface FixOptions {
  readonly mode: FixMode;
  readonly io: Io;
  readonly targets: readonly ReportTarget[];
}

/**
 * Evaluates silently, and writes the fixes that can be proved, or prints them as a patch.
 * @param environment `every` stands for each environment with its own paths
 */
export async function fixFirst(
  environment: Environment | undefined | 'every',
  stated: CheckSettings & { readonly fetching: Fetching },
  { mode, io, targets }: FixOptions,
): Promise<AfterFixes> {
  const again = sharingInput(io);
  // All checks of the proof must see the same time, or a template that prints it would seem to be changed by a fix.
  const now = io.now();
  const steady = { ...again, now: () => now };
  const renderer = rendererFor(
    { ...stated, find: stated.fetching.find, mayCache: !stated.args.has('no-cache') },
    steady,
  );
  const settings = { ...stated, renderer };
  try {
    const scopes =
      environment === 'every'
        ? await everyScope(settings, steady)
        : [await scopeOf(environment, settings, steady)];
    const placed = await placedFixes(scopes, settings, io);
    const { files, refused } = await proved(
      placed.filter((one) => 'edits' in one),
      { scopes, others: () => otherScopes(scopes, settings, steady), reader: settings.reader },
    );
    const left = [
      ...placed.filter((one) => 'reason' in one),
      ...[...refused].map(([{ finding }, reason]) => ({ finding, reason })),
    ];
    const fixed: FixedFile[] = [];
    for (const drafted of files) {
      const findings = [...new Set(drafted.fixes.map(({ finding }) => finding))];
      const { file, parts } = drafted;
      const reason =
        staleReason(file) ?? (mode === 'write' ? writeFixed(file, parts) : printPatch(drafted, io));
      if (reason === undefined) fixed.push({ name: file.name, findings });
      else left.push(...findings.map((finding) => ({ finding, reason })));
    }
    io.err(fixedText(mode, fixed, left));
  } finally {
    await renderer.close();
  }
  return {
    io: again,
    targets: mode === 'write' ? targets : targets.filter(({ file }) => file !== undefined),
    conclude: (decision) => mode === 'write' && io.err(remainingFindingsText(decision)),
  };
}

/** Resolves the image digests of all fixes, and finds their places in files. */
async function placedFixes(
  scopes: readonly Scope[],
  { args, found, reader }: CheckSettings,
  io: Io,
): Promise<readonly (PlacedFix | UnappliedFix)[]> {
  const pin = openImagePinner(() => registryAccess(bundleSettings(args, io, found)));
  const ready = await withProgress(io, 'asking registries', () =>
    Promise.all(
      scopes.flatMap(collectFixOffers).map((one) => ('reason' in one ? one : resolvePins(one, pin))),
    ),
  );
  const place = openPlacer(reader);
  return Promise.all(ready.map((one) => ('reason' in one ? one : place(one))));
}

function printPatch({ file, parts }: DraftedFile, io: Io): string | undefined {
  const patch = patchOf(file.name, parts);
  if (patch === undefined)
    return 'the file is outside of the working folder: run the command in a folder above it';
  io.out(patch);
  return undefined;
}
