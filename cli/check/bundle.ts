// SPDX-License-Identifier: Apache-2.0
// Writes the change bundle of `check --bundle`: the objects, the record and the statements that a protected environment requires. This file
// is loaded only if a change bundle is made.
import type { SigstoreBundle } from '../../attest/index.ts';
import { oneLine } from '../../base/escape/log.ts';
import { type ChangeFiles, restsOnDecision } from '../../engine/delivery/bundle/index.ts';
import { makeChangeBundle, readSupportingStatements } from '../../project/changes/make.ts';
import { removeChange, writeChange } from '../../project/changes/write.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import type { Io } from '../io.ts';
import type { EvaluatedCheck } from './evaluate.ts';

export { refuseUnbundled } from '../../engine/delivery/bundle/files.ts';

/** The folder or archive that a change bundle is written to. */
export interface ChangeBundleOutput {
  /** Writes the change bundle, or prints a note that there is none. */
  readonly put: (files: ChangeFiles | undefined) => void;
  readonly clear: () => void;
}

/**
 * Removes an earlier change bundle before anything is checked. Otherwise a pipeline could publish the old one after a denial.
 * @throws {UsageError} if the path holds anything but a change bundle
 */
export function openChangeBundleOutput(path: string, io: Io): ChangeBundleOutput {
  removeChange(path);
  return {
    clear: () => removeChange(path),
    put: (files) => {
      if (files === undefined)
        return io.err('note: no change bundle is written, because the change is not allowed\n');
      writeChange(path, files);
      io.err(`note: wrote the change bundle to ${oneLine(path)}\n`);
    },
  };
}

/** The change bundle of a local check. Undefined unless the verdict is allow. */
export function changeBundleOf(
  { evaluation, documents, evidence }: Pick<EvaluatedCheck, 'evaluation' | 'documents' | 'evidence'>,
  record: SigstoreBundle,
  { args, found }: { readonly args: Args; readonly found: LoadedProject | undefined },
): ChangeFiles | undefined {
  const ofPeople = readSupportingStatements(restsOnDecision(evaluation), found, args.list('approvals'));
  const statements = [...ofPeople, ...evidence.map((bytes) => ({ bytes }))];
  return makeChangeBundle({ evaluation, documents, record, statements });
}
