// SPDX-License-Identifier: Apache-2.0
// Finds record sources that could never be read, or that would put a password into the Project.
import type { ProjectDelivery, RecordSource } from './delivery.ts';

const URL_START = /^([a-z][a-z0-9+]*):\/\//i;
const PASSWORD = /^[^/]*\/\/[^/@:]*:.*@|[?&](?:ssl)?password=/i;

/** The faults of `recordSources`. No message quotes an address, because it may hold a password. */
export const recordSourceFaults = ({
  recordSources = [],
}: ProjectDelivery): readonly { readonly message: string; readonly pointer: string }[] =>
  recordSources.flatMap((source, index) => {
    const message = faultOf(source);
    return message === undefined ? [] : [{ message, pointer: `/recordSources/${index}` }];
  });

function faultOf(source: RecordSource): string | undefined {
  if (['oci', 'folder', 'ledger'].filter((key) => key in source).length !== 1)
    return 'a record source must have exactly one of "oci", "folder" and "ledger"';
  if ('oci' in source)
    return /^(?:oci:\/\/)?[^/@\s]+(?:\/[a-z0-9._-]+)+$/.test(source.oci)
      ? undefined
      : '"oci" must be a repository without a tag, such as oci://registry.example/shop/changes';
  if ('folder' in source)
    return URL_START.test(source.folder) ? '"folder" must be a path, not a URL' : undefined;
  const scheme = URL_START.exec(source.ledger)?.[1];
  if (scheme === undefined) return undefined;
  if (scheme !== 'postgres' && scheme !== 'postgresql')
    return '"ledger" must be own, a state folder or a postgres:// URL';
  return PASSWORD.test(source.ledger)
    ? '"ledger" must not contain a password: set PGPASSWORD, or use a passfile'
    : undefined;
}
