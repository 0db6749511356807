// SPDX-License-Identifier: Apache-2.0
// The history that `countersign demo` plays: two weeks of releases, exceptions and incidents in the example company.
import { APPLICATIONS, GITLAB } from './cast.ts';
import type { Release } from './manifests.ts';
import type { Stage } from './stage.ts';

/** Something that happens, some time before now. */
export interface Scene {
  readonly hoursAgo: number;
  play(stage: Stage): Promise<void>;
}

const { checkout, invoices, web, search, recommendations, nodeAgent, logShipper } = APPLICATIONS;

/** The change that waits for its second approval when the story ends. */
export const WAITING: Release = {
  application: checkout,
  version: '2.4.0',
  replicas: 5,
  variables: { PAYMENT_TIMEOUT: '20s' },
  purpose: {
    reason:
      'Card payments time out in the evening peak. This doubles the timeout, and adds replicas before the sale on Friday.',
    ticket: 'PAY-482',
    links: { mergeRequest: `${GITLAB}/payments/checkout/-/merge_requests/57` },
  },
};

/** The change that is allowed in production, and not applied yet. */
export const RELEASED: Release = { application: invoices, version: '5.1.0' };

const WEB: Release = { application: web, version: '3.1.0' };
const SEARCH: Release = { application: search, version: '1.8.0' };

const daysAgo = (days: number, play: Scene['play']): Scene => ({ hoursAgo: days * 24, play });

/** Takes a release through all three environments. */
const promote =
  (release: Release) =>
  async (stage: Stage): Promise<void> => {
    await stage.deploy(release, 'development', 'staging');
    await stage.release(release);
  };

async function waivedAgent(stage: Stage): Promise<void> {
  const release: Release = { application: nodeAgent, version: '0.7.2', flaws: ['host-network'] };
  const waiver = stage.statement('waiver-node-agent');
  await stage.check(release, 'production', 'denied');
  await stage.sign(
    'frank',
    'waive',
    ...['pod.host-namespaces', '--object', 'apps/DaemonSet/platform/node-agent', '--out', waiver],
    ...[
      '--reason',
      'The agent reads the network counters of its node',
      '--ticket',
      'SEC-214',
      '--expires',
      '21d',
    ],
  );
  await stage.sign('carol', 'approve', waiver);
  await stage.release(release);
}

async function approvedInGitLab(stage: Stage): Promise<void> {
  const release: Release = { application: checkout, version: '2.3.0', variables: { PAYMENT_TIMEOUT: '10s' } };
  await stage.deploy(release, 'development', 'staging');
  await stage.check(release, 'production', 'denied');
  await stage.importApproval(release, 'bob', 42);
  await stage.approve(release, 'carol');
  await stage.deploy(release, 'production');
}

async function rolledBack(stage: Stage): Promise<void> {
  await stage.sign('dave', 'rollback', stage.recordOf(WEB));
  await stage.apply(WEB, 'production');
}

/** A fix at night is denied, goes through under a break-glass, and is reviewed. */
async function incident(stage: Stage): Promise<void> {
  const fix: Release = { ...SEARCH, variables: { POOL_SIZE: '50' } };
  const glass = stage.statement('break-glass-inc-88');
  await stage.apply(fix, 'production', 'denied', { user: 'frank' });
  await stage.sign(
    'frank',
    'break-glass',
    '--incident',
    'INC-88',
    '--user',
    'frank',
    '--for',
    '1h',
    '--out',
    glass,
  );
  await stage.apply(fix, 'production', 'allowed', { user: 'frank' });
  await stage.sign('carol', 'approve', glass);
}

async function blockedInStaging(stage: Stage): Promise<void> {
  const flaws = ['foreign-registry', 'root', 'no-limits'] as const;
  await stage.check({ application: recommendations, version: '0.9.0', flaws }, 'staging', 'denied');
}

async function releasedOnly(stage: Stage): Promise<void> {
  await stage.deploy(RELEASED, 'staging');
  await stage.check(RELEASED, 'production', 'denied');
  await stage.approve(RELEASED, 'bob', 'carol');
  await stage.check(RELEASED, 'production', 'allowed');
}

async function waiting(stage: Stage): Promise<void> {
  await stage.deploy(WAITING, 'development', 'staging');
  await stage.check(WAITING, 'production', 'denied');
  await stage.approve(WAITING, 'carol');
}

export const STORY: readonly Scene[] = [
  daysAgo(13.9, promote(WEB)),
  daysAgo(13.2, promote({ application: checkout, version: '2.2.1' })),
  daysAgo(12.8, promote(SEARCH)),
  daysAgo(12.1, promote({ application: invoices, version: '5.0.1' })),
  daysAgo(11.2, waivedAgent),
  daysAgo(10.1, (stage) =>
    stage.release({ application: logShipper, version: '1.2.0', flaws: ['host-path'] }),
  ),
  daysAgo(9.1, approvedInGitLab),
  daysAgo(8.2, (stage) =>
    stage.deploy({ application: recommendations, version: '0.8.3' }, 'development', 'staging'),
  ),
  daysAgo(7.2, promote({ application: web, version: '3.2.0', variables: { NEW_BASKET: 'true' } })),
  daysAgo(7.1, rolledBack),
  daysAgo(6.1, (stage) =>
    stage.apply({ ...WEB, flaws: ['privileged'] }, 'development', 'denied', { user: 'dave' }),
  ),
  daysAgo(5.1, (stage) =>
    stage.apply({ ...WEB, version: '3.2.1' }, 'production', 'denied', { user: 'dave' }),
  ),
  daysAgo(4.2, promote({ application: web, version: '3.2.1', variables: { NEW_BASKET: 'true' } })),
  daysAgo(3.5, incident),
  daysAgo(2.2, promote({ application: search, version: '1.8.1', variables: { POOL_SIZE: '50' } })),
  { hoursAgo: 5, play: blockedInStaging },
  { hoursAgo: 3, play: releasedOnly },
  { hoursAgo: 1.5, play: waiting },
];
