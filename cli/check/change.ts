// SPDX-License-Identifier: Apache-2.0
// The flags that turn a recorded check into a change for a protected environment: its change bundle, application and revision.
import { oneLine } from '../../base/escape/log.ts';
import { APPLICATION, type ChangeMetadata, REVISION } from '../../engine/evaluate/metadata.ts';
import { headingOf, type SetHeading } from '../../engine/record/listing.ts';
import type { ObjectSet } from '../../engine/record/set.ts';
import { commitIn } from '../../project/discover/commit.ts';
import type { Args, Flags } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';

export const CHANGE_FLAGS: Flags = {
  bundle: {
    value: 'DIR|FILE.tar.gz',
    needs: ['record'],
    help: 'on allow, write the change bundle that a protected environment requires: objects, record, approvals and waivers',
  },
  application: {
    value: 'NAME',
    needs: ['record', 'server'],
    help: 'application that the objects belong to; sets of different applications never replace each other',
  },
  revision: {
    value: 'TEXT',
    needs: ['record', 'server'],
    help: 'commit or version of the objects, for the record (default: the revision that approvers have signed; else, with --bundle or --server, the commit of the id token or of the Git checkout)',
  },
};

/** The name of an application in an instance of `review/*`: `42/web`. So the sets of two instances never replace each other. */
export const inInstance = ({ instance }: Args, name: string): string =>
  instance === undefined || name.startsWith(`${instance}/`) ? name : `${instance}/${name}`;

/** The values of `--application` and `--revision`. @throws {UsageError} for a malformed one */
export function statedHeading(args: Args): SetHeading {
  const [named, revision] = [args.text('application'), args.text('revision')];
  const application = named === undefined ? undefined : inInstance(args, named);
  if (application !== undefined && !APPLICATION.test(application))
    throw new UsageError(
      `--application ${JSON.stringify(application)} is not a valid name`,
      'use at most 128 letters, digits and the characters . _ / -, and begin with a letter or digit',
    );
  if (revision !== undefined && !REVISION.test(revision))
    throw new UsageError(
      `--revision ${JSON.stringify(revision)} is not valid`,
      'use one line of at most 256 characters',
    );
  return headingOf({ application, revision });
}

/** @throws {UsageError} for a malformed name or revision */
export function statedChange(args: Args, io: Io): ChangeMetadata {
  const heading = statedHeading(args);
  const wantsCommit = (args.has('bundle') || args.has('server')) && heading.revision === undefined;
  const checkout = wantsCommit ? commitIn('.', io.env) : undefined;
  return {
    ...heading,
    ...(checkout !== undefined && { checkout }),
    ...(args.has('bundle') && { bundle: true }),
  };
}

/** Prints what a set of version 2 covers besides the objects: its heading, and the deletes that the job's `own` set lacks. */
export function noteVersion2({ heading, entries }: ObjectSet, own: ObjectSet, io: Io): void {
  if (heading === undefined) return;
  const parts = (['application', 'revision'] as const).map((field) =>
    heading[field] === undefined ? `no ${field}` : `${field} ${JSON.stringify(heading[field])}`,
  );
  io.err(`note: the set names ${oneLine(parts.join(' and '))}\n`);
  const known = new Set(own.entries.map(({ id }) => id));
  for (const { id } of entries) if (!known.has(id)) io.err(`note: the change removes ${oneLine(id)}\n`);
}
