// SPDX-License-Identifier: Apache-2.0
// Finds what is new among the things that last: the entries of the overview's list, and the drift of environments that require no record.

import { isProtected } from '../../../engine/config/delivery.ts';
import { environmentAnywhere } from '../../../engine/config/environments.ts';
import type { Attention } from '../../../reports/summary/summary.ts';
import { driftIn, type openOverviews } from '../../overview/index.ts';
import { ADDRESSES } from '../../site/index.ts';
import { digestOf, type Message } from '../message.ts';
import { environmentsWanting } from '../receivers.ts';
import type { Pass } from './pass.ts';

type Overviews = ReturnType<typeof openOverviews>;
type Standing = Omit<Message, 'id' | 'time'> & { readonly digest: string };

const DURATION = /under a minute|\b\d+ (?:min|h|days)\b|\d{4}-\d\d-\d\dT[\d:.]+Z|\d+%/g;

/** An entry stays the same while its durations and the days in its link move on. */
const identityOf = ({ state, text, href }: Attention): string =>
  digestOf(state, href.split('?')[0], text.replace(DURATION, '').replace(/^\d+ (decision)s? /, '$1 '));

/** Queues a message for each entry that `before` lacks, and returns the digests of all entries. Without `before`, it queues nothing. */
export async function compareStanding(
  pass: Pass,
  overviews: Overviews,
  before: readonly string[] | undefined,
): Promise<readonly string[]> {
  const all = [...(await attentionFor(pass, overviews)), ...(await unsignedDriftFor(pass))];
  const time = pass.now.toISOString();
  for (const { digest, ...message } of all)
    if (before !== undefined && !before.includes(digest))
      pass.add({ ...message, id: pass.idOf(digest, time), time }, [digest]);
  return all.map(({ digest }) => digest);
}

/** A receiver sees what a visitor of its environments sees: no other team's names, and no paths or errors of the server. */
async function attentionFor({ receiver, now }: Pass, overviews: Overviews): Promise<readonly Standing[]> {
  const scope = environmentsWanting(receiver, 'attention');
  if (scope.length === 0) return [];
  const { attention } = await overviews.overview({ scope, isAdministrator: false, isForMessage: true, now });
  return attention.map((one) => ({
    digest: identityOf(one),
    event: 'attention',
    title: one.text,
    path: one.href,
  }));
}

async function unsignedDriftFor({ site, receiver, keys: { project } }: Pass): Promise<readonly Standing[]> {
  const found: Standing[] = [];
  for (const environment of environmentsWanting(receiver, 'drift')) {
    const settings = project && environmentAnywhere(project, environment);
    if (settings === undefined || isProtected(settings)) continue;
    const drift = await driftIn(site, environment, { isHurried: false, lost: undefined });
    if (drift?.state === 'differs')
      found.push({
        ...{ digest: digestOf('drift', environment), event: 'drift', environment },
        title: `${environment}: workloads differ from what was released`,
        path: ADDRESSES.workloads(environment),
      });
  }
  return found;
}
