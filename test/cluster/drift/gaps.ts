// SPDX-License-Identifier: Apache-2.0
// Changes that pass while the webhook is off, or that Kubernetes sends to no webhook: they are drift until they are undone or approved.
import type { Drift } from '../../../engine/delivery/drift/predicates.ts';
import { call, field, list, must } from '../api.ts';
import { CONFIGURATION } from '../chart/scene.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { waitUntilGuarded } from '../delivery/scene.ts';
import { pod } from '../healing/objects.ts';
import {
  configMap,
  custom,
  DEPLOYMENTS,
  GROUP,
  objectOf,
  SHOP,
  WEBHOOKS,
  webhookConfiguration,
} from './objects.ts';
import { injectCa } from './permitted.ts';
import { becomes, type Stage } from './stage.ts';
import { openDriftIn, type Statements } from './statements.ts';

const GADGETS = `/apis/${GROUP}/v1/namespaces/shop/gadgets`;
const VALIDATING = 'admissionregistration.k8s.io/ValidatingWebhookConfiguration/';
const NIGHT = '?fieldManager=night';

/** The drift that the watches show at once. */
const WATCHED = [
  '/ConfigMap/shop/settings changed /data/value night',
  '/ConfigMap/shop/spare missing',
  '/ConfigMap/shop/stray unapproved night',
  '/Pod/shop/stowaway unapproved night',
  '/Service/shop/web changed /spec/selector/app /spec/selector/track night',
  `${VALIDATING}/prices changed /webhooks/0/clientConfig/caBundle alice`,
  `${VALIDATING}/stock missing`,
];
/** Nothing watches Gadgets, so the search after the gap finds this one. */
const ALL = [...WATCHED, `${GROUP}/Gadget/shop/odd unapproved night`];
const IDS = ALL.map((line) => line.replace(/ .*/, ''));

const lineOf = ({ id, kind, paths, manager }: Drift): string =>
  [id, kind, ...paths, manager ?? []].flat().join(' ');
const openLines = (statements: Statements): readonly string[] => openDriftIn(statements).map(lineOf);

/** For each gap that has ended, the result and the drift of the comparisons that name it. */
const resultsOfGaps = ({ gaps, comparisons }: Statements) =>
  gaps
    .filter(({ to }) => to !== undefined)
    .map(({ from, to }) =>
      comparisons
        .filter(({ gap }) => gap?.from === from && gap.to === to)
        .flatMap(({ result, drift }) => [result, ...drift.toSorted()]),
    );

async function whileOff({ cluster: { access }, scene }: Stage, act: () => Promise<unknown>): Promise<void> {
  const off = (reason: string | null): object => ({
    metadata: { annotations: { 'countersign.dev/off': reason } },
  });
  await must(access, 'PATCH', CONFIGURATION, { ...off('incident'), webhooks: null });
  try {
    const probe = async (): Promise<number> =>
      (await call(access, 'POST', `${SHOP}/configmaps?dryRun=All`, configMap('probe'))).status;
    await becomes('the status of an unapproved write', probe, 201);
    await act();
  } finally {
    await must(access, 'PATCH', CONFIGURATION, off(null));
    await waitUntilGuarded(access, scene.serve);
  }
}

export async function afterGaps(stage: Stage): Promise<void> {
  const { check, signs, statements } = stage;
  await check(
    'after a gap without changes, the comparison names the gap and says that nothing differed',
    async () => {
      await whileOff(stage, async () => undefined);
      await signs('results', resultsOfGaps, [['same']]);
    },
  );
  await check('none of the changes that admission permitted was ever drift', async () => {
    const began = (await statements()).drift.flatMap((one) => one.began.map(lineOf));
    // The quota was there before its adoption, and it has refused the Service.
    expectSame(
      'drift',
      began.filter((line) => !line.includes('/tight/')),
      [],
    );
  });
  await check(
    'changed, missing and unapproved objects are drift with paths and manager, while the webhook is off',
    async () => {
      let seconds = 0;
      await whileOff(stage, async () => {
        const began = performance.now();
        await tamper(stage);
        await signs('drift', openLines, WATCHED);
        seconds = (performance.now() - began) / 1000;
      });
      return `signed after ${seconds.toFixed(1)} s`;
    },
  );
  await check(
    'the comparison after that gap says what differs, also in a kind that no set names',
    async () => {
      await signs('results', resultsOfGaps, [['same'], ['differs', ...IDS]]);
      expectSame('drift', openLines(await statements()), ALL);
    },
  );
  await check('the metric, events, status, audit and the web UI show the drift', () => expectShown(stage));
  await check('a restarted server keeps the drift open, and does not sign it again', async () => {
    const { drift, comparisons } = await statements();
    await stage.restart();
    await signs(
      'the comparison at the start',
      (all) => all.comparisons[comparisons.length]?.drift.toSorted(),
      IDS,
    );
    expectSame('statements', (await statements()).drift, drift);
    await expectMetric(stage, [3, 2, 3]);
  });
  await check('the drift ends when it is undone or approved', async () => {
    await repair(stage);
    await signs('drift', openLines, []);
    await Promise.all([expectMetric(stage, [0, 0, 0]), expectEvents(stage, 'DriftEnded')]);
  });
}

async function tamper(stage: Stage): Promise<unknown> {
  const alice = stage.cluster.person('alice');
  const uid = field(await must(alice, 'GET', `${DEPLOYMENTS}/web`), 'metadata', 'uid');
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid, controller: true }];
  return Promise.all([
    must(alice, 'PATCH', `${SHOP}/configmaps/settings${NIGHT}`, { data: { value: 'edited' } }),
    must(alice, 'DELETE', `${SHOP}/configmaps/spare`),
    must(alice, 'POST', `${SHOP}/configmaps${NIGHT}`, configMap('stray')),
    must(alice, 'POST', `${SHOP}/pods${NIGHT}`, pod('stowaway', [], { ownerReferences })),
    // A declared operator may write Services, but this write is not the operator's.
    must(alice, 'PATCH', `${SHOP}/services/web${NIGHT}`, { spec: { selector: { app: 'other' } } }),
    must(alice, 'POST', `${GADGETS}${NIGHT}`, custom('Gadget', 'odd')),
    injectCa(stage, 'alice', 'validatingwebhookconfigurations/prices'),
    must(alice, 'DELETE', `${WEBHOOKS}/validatingwebhookconfigurations/stock`),
  ]);
}

async function repair({ cluster, release, apply }: Stage): Promise<void> {
  const alice = cluster.person('alice');
  await release('tidy', [configMap('stray')], [objectOf('v1', 'Pod', 'stowaway'), custom('Gadget', 'odd')]);
  await must(alice, 'DELETE', `${WEBHOOKS}/validatingwebhookconfigurations/prices`);
  await Promise.all([
    apply([
      configMap('settings'),
      configMap('spare'),
      ...['prices', 'stock'].map((name) => webhookConfiguration('Validating', name)),
    ]),
    must(alice, 'PATCH', `${SHOP}/services/web`, { spec: { selector: { app: 'web', track: null } } }),
    must(alice, 'DELETE', `${SHOP}/pods/stowaway`),
    must(alice, 'DELETE', `${GADGETS}/odd`),
  ]);
}

/** @param counts of changed, missing and unapproved objects */
function expectMetric({ webhook }: Stage, counts: readonly number[]): Promise<void> {
  const read = async (): Promise<unknown> =>
    [
      ...(await call(webhook, 'GET', '/metrics')).message.matchAll(
        /^countersign_drift_objects\{.*\} (\d+)$/gm,
      ),
    ].map(([, count]) => Number(count));
  return becomes('the metric', read, counts);
}

function expectEvents({ cluster }: Stage, reason: string): Promise<void> {
  const names = IDS.map((id) => id.replace(/.*\//, ''));
  const lacking = async (): Promise<unknown> => {
    const events = await list(cluster.access, `/api/v1/events?fieldSelector=reason=${reason}`);
    return names.filter((name) => !events.some((event) => field(event, 'involvedObject', 'name') === name));
  };
  return becomes(`objects without the event ${reason}`, lacking, []);
}

async function expectShown(stage: Stage): Promise<void> {
  const { shell, ui } = stage;
  const summary = async (): Promise<unknown> => {
    const response = await fetch(`${ui.url}/v1/reports/summary`, {
      headers: { authorization: `Bearer ${ui.token}` },
    });
    const text = await response.text();
    return IDS.filter((id) => !text.includes(JSON.stringify(id)));
  };
  const [status, audit] = await Promise.all([
    shell('countersign status --env production --state "$STATE"'),
    shell('countersign audit --all --env production --state "$STATE"'),
    becomes("objects that the web UI's API lacks", summary, []),
    expectMetric(stage, [3, 2, 3]),
    expectEvents(stage, 'Drift'),
  ]);
  const changed = 'is changed at /data/value; last field manager "night"';
  expectParts('status', status.output.replace(/\s+/g, ' '), [...IDS, changed]);
  expectParts('audit', audit.output.replace(/\s+/g, ' '), [
    ...IDS.map((id) => id.replace(/.*\//, '')),
    changed,
  ]);
  expectSame('the exit code of audit', audit.code, 1);
}
