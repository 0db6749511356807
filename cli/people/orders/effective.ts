// SPDX-License-Identifier: Apache-2.0
// For `reinstate`, which lets approved sets be applied again in a rebuilt cluster: reads from the webhook's ledger which sets were in force
// in the cluster that was lost. A cluster is identified by the uid of its namespace kube-system.
import { join } from 'node:path';
import { oneLine } from '../../../base/escape/log.ts';
import { type EffectiveSets, effectiveSets } from '../../../project/ledger/timeline.ts';
import { trustOf as projectTrust } from '../../../project/people/standing.ts';
import { UsageError } from '../../exit.ts';
import { withReader } from '../../ledger/reading.ts';
import { trustFromFileOrProject } from '../../verify/record.ts';
import type { SigningContext } from '../context.ts';
import type { NamedSet } from './named.ts';

/**
 * The sets in force in the lost cluster: the one from `--from`, or else the only one besides the new cluster `newUid`. Only ledger entries
 * count that the webhook signed, with a key of its trust file or of the Project's `webhookKeys`.
 * @throws {UsageError} if the ledger knows no such cluster, or several
 */
export async function effectiveIn(
  { args, environment, found: { project }, io }: SigningContext,
  newUid: string,
): Promise<readonly NamedSet[]> {
  const clusters = await withReader(args, ({ rows }, state) => {
    const own = trustFromFileOrProject(args.text('trust') ?? join(state, 'trust.json'), undefined).keys;
    const earlier = projectTrust(project).keys.filter(({ name }) => project.webhookKeys?.includes(name));
    const keys = [...own, ...earlier].map(({ der }) => der);
    return effectiveSets(rows, { environment: environment.name, keys, state });
  });
  const from = args.text('from');
  const known = clusters.filter(({ cluster, sets }) => sets.length > 0 && cluster.uid !== newUid);
  const [lost, second] = known.filter((one) => from === undefined || idOf(one) === from);
  if (lost !== undefined && second === undefined) {
    io.err(
      `note: these sets were in force in the cluster ${oneLine(idOf(lost))}, last changed at ${lost.latest}\n`,
    );
    return lost.sets.map(({ set, since }) => ({ digest: set, summary: `in force since ${since}` }));
  }
  const name = JSON.stringify(environment.name);
  if (known.length === 0)
    throw new UsageError(
      `the ledger knows no set of ${name} that is in force in another cluster`,
      "name the webhook's ledger with --state or --ledger and its trust file with --trust, or give the change bundles as arguments",
    );
  throw new UsageError(
    from === undefined
      ? `the ledger knows ${name} in several clusters`
      : `the ledger knows no cluster ${JSON.stringify(from)} of ${name}`,
    `choose with --from: ${known.map((one) => `${idOf(one)} (last changed at ${one.latest})`).join(', ')}`,
  );
}

const idOf = ({ cluster }: EffectiveSets): string => cluster.uid ?? cluster.name ?? 'unnamed';
