// SPDX-License-Identifier: Apache-2.0
// The flags with which an approver names a set of version 2: the application and the revision, or the listing that a check wrote.
import { hash } from 'node:crypto';
import { readListing } from '../../../engine/record/listing.ts';
import { readSource } from '../../../project/files/read.ts';
import type { Args, Flags } from '../../args.ts';
import { statedHeading } from '../../check/change.ts';
import type { CheckSettings } from '../../check/evaluate.ts';
import { UsageError } from '../../exit.ts';

export const VERSION_2_FLAGS: Flags = {
  application: {
    value: 'NAME',
    help: 'application that the objects belong to, as for check; it is signed, and only the objects of --delete may then be deleted',
  },
  revision: {
    value: 'TEXT',
    help: 'commit or version of the objects; it is signed, and a check without --revision takes it over (default: none)',
  },
  listing: {
    value: 'SET.txt',
    excludes: ['application', 'revision'],
    help: 'take application, revision and deletes from the listing of a check, such as RECORD.set.txt of check --server; PATH must be its objects',
  },
};

/** The set that the flags name. `digest` is the one that the set must have. */
interface NamedVersion extends Pick<CheckSettings, 'version2'> {
  readonly digest?: string;
}

/**
 * Reads the flags. Without any, the set has version 1, unless `isRequired`.
 * @throws {UsageError}
 */
export function namedVersion(args: Args, isRequired: boolean): NamedVersion {
  const file = args.text('listing');
  if (file === undefined) {
    const isNamed = isRequired || args.has('application') || args.has('revision');
    return isNamed ? { version2: { heading: statedHeading(args), removals: [] } } : {};
  }
  const { bytes } = readSource(file);
  const listed = readListing(Buffer.from(bytes).toString());
  if (listed === undefined)
    throw new UsageError(
      `--listing ${JSON.stringify(file)} is not the listing of a set`,
      'use the FILE.set.txt beside a record, or set.txt from the web UI',
    );
  const { heading, deletes: removals } = listed;
  return { version2: heading && { heading, removals }, digest: hash('sha256', bytes) };
}
