// SPDX-License-Identifier: Apache-2.0
// The health on the web UI's overview: joins the server's own checks with the state of the ledger's index and with recent coverage gaps
// (times when changes could bypass the webhook). Paths, hosts and errors are shown only to administrators.

import { messageOf } from '../../../base/error.ts';
import { listAt, textAt } from '../../../base/json/fields.ts';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { DAY_MS } from '../../../base/units.ts';
import { DELIVERY_TYPES, environmentsIn } from '../../../engine/record/delivery.ts';
import { describeDeliveryStatement } from '../../../engine/record/outcome.ts';
import { plural } from '../../../reports/html/parts/index.ts';
import type { Health, HealthState } from '../../../reports/summary/summary.ts';
import { USUAL_LAG } from '../../changes/index.ts';
import { PROTECTION_PART } from '../../health/protection.ts';
import { receiverChecks, receiverPart } from '../../health/receivers.ts';
import { type HealthCheck, type IndexedRecord, type RecordIndex, type Site, sees } from '../../site/index.ts';
import type { OverviewOptions } from './options.ts';

/** The worst first. */
const STATES: readonly HealthState[] = ['failing', 'warning', 'unknown', 'good'];
const STATEMENTS_AT_ONCE = 100;
const COVERAGE_PART = 'Earlier coverage';

const worstOf = (checks: readonly HealthCheck[]): HealthState =>
  STATES.find((state) => checks.some((check) => check.state === state)) ?? 'unknown';

/** The check that stands in for the webhook and its certificates when `countersign status` runs without a server. */
export const NOT_ASKED: HealthCheck = {
  part: 'Webhook',
  state: 'unknown',
  text: 'Its health and its certificates are unknown without a server.',
  next: 'run countersign status --server URL, or countersign doctor',
};

/** Says so if the ledger is shorter than its newest checkpoint. The index cannot notice that, because it sees no hole. */
export async function truncationOf(site: Site): Promise<string | undefined> {
  try {
    const rows = await site.rows();
    // The checkpoint is read first, because records that are added meanwhile only make the ledger longer.
    const signed = (await rows.lastCheckpoint())?.size ?? 0;
    const size = await rows.size();
    return size < signed
      ? `the ledger has ${size} entries, and its newest checkpoint covers ${signed}`
      : undefined;
  } catch {
    // The index reports a ledger that cannot be read.
    return undefined;
  }
}

/**
 * All checks, and the worst of their states.
 * @param lost the message of `truncationOf`, if the ledger has lost records
 */
export async function overviewHealthOf(
  site: Site,
  options: OverviewOptions,
  lost: string | undefined,
): Promise<Health> {
  const checks = [
    ...(await ofServer(site)),
    ...receiverChecks((await site.storedReceivers?.()) ?? []),
    ...ofIndex(site, lost),
    ...(await ofCoverage(site, options)),
    ...(await ofProject(site, options)),
  ];
  const shown = options.isAdministrator ? checks : withoutDetails(withOwnReceivers(site, options, checks));
  return { state: worstOf(shown), checks: shown };
}

/** A failing receiver concerns only the environments that list it. */
function withOwnReceivers(
  { found }: Site,
  { scope }: OverviewOptions,
  checks: readonly HealthCheck[],
): readonly HealthCheck[] {
  const visible = found()?.project.environments.filter(({ name }) => sees(scope, name)) ?? [];
  const own = new Set(visible.flatMap(({ notify = [] }) => notify.map(({ url }) => receiverPart(url))));
  return checks.filter(({ part }) => !part.startsWith('Notifications (') || own.has(part));
}

/** Makes live pages reload when a part changes its state. A failing webhook may write no record, so nothing else would announce it. */
export function watchHealth(site: Site, everyMs: number): () => void {
  let known: string | undefined;
  async function look(): Promise<void> {
    const states = JSON.stringify((await ofServer(site)).map(({ part, state }) => [part, state]));
    if (states !== known) site.updates.announce('health');
    known = states;
  }
  const timer = setInterval(look, everyMs).unref();
  return () => clearInterval(timer);
}

async function ofServer({ server }: Site): Promise<readonly HealthCheck[]> {
  try {
    const checks = (await server?.health()) ?? [NOT_ASKED];
    if (checks.length === 0) throw new Error('its report is empty');
    return checks;
  } catch (error) {
    return [
      {
        part: 'Webhook',
        state: 'unknown',
        text: `The server did not report its health: ${messageOf(error)}`,
        next: 'read the log of the server',
      },
    ];
  }
}

/** The check of whether the ledger's records can be read. Empty if all is well and a server runs, because it has its own ledger check. */
function ofIndex({ records, server }: Site, lost: string | undefined): readonly HealthCheck[] {
  const { done, total, trouble = lost } = records.progress();
  const part = server === undefined ? 'Ledger' : 'Reading of the ledger';
  if (trouble !== undefined)
    return [
      {
        part,
        state: 'failing',
        text: `Records cannot be read: ${trouble}`,
        next: 'run countersign records verify',
      },
    ];
  if (total - done > USUAL_LAG)
    return [
      {
        part,
        state: 'unknown',
        text: 'The newest records are not read yet, so a recent coverage gap may be missing.',
      },
    ];
  if (server !== undefined || total === 0) return [];
  return [{ part, state: 'good', text: `It has ${plural(total, 'record')} and can be read.` }];
}

/** The server's own checks are about now. The ledger also knows when changes could pass unevaluated in the last seven days. */
async function ofCoverage(
  { records, changes }: Site,
  { now }: OverviewOptions,
): Promise<readonly HealthCheck[]> {
  const gap = lastOf('coverage-gap', records, { scope: 'all', from: now.getTime() - 7 * DAY_MS });
  if (gap === undefined) return [];
  const row = await records.row(gap.entry).catch(() => undefined);
  const statement: unknown = row && parseJsonBytes(row.payload);
  const outcome = describeDeliveryStatement(statement);
  const [from, names] = [textAt(statement, 'predicate', 'from') ?? '', environmentsIn(statement)];
  const results = await Promise.all(
    names.map(async (name) => {
      const { gaps = [] } = (await changes.drift(name).catch(() => undefined)) ?? {};
      const own = gaps.findLast((one) => one.from <= from && (one.to === undefined || one.to > from));
      return ` Afterwards in ${name}: ${own?.afterwards ?? 'unknown'}.`;
    }),
  );
  return [
    {
      part: COVERAGE_PART,
      state: 'warning',
      text: `The webhook had a coverage gap in the last 7 days: ${outcome ?? `see entry ${gap.entry} of the ledger`}.${results.join('')}`,
      next: 'run countersign records list --type coverage-gap, and compare the times with the audit log of the cluster',
    },
  ];
}

/** The changes of the Project in the last seven days. The latest one that concerns people or keys comes before any later one. */
async function ofProject(
  { records }: Site,
  { now, scope }: OverviewOptions,
): Promise<readonly HealthCheck[]> {
  const before = (entry?: number) =>
    lastOf('project', records, { scope, from: now.getTime() - 7 * DAY_MS }, entry);
  const checks: HealthCheck[] = [];
  for (let found = before(); found !== undefined; found = before(found.entry)) {
    const row = await records.row(found.entry).catch(() => undefined);
    const statement: unknown = row && parseJsonBytes(row.payload);
    const text = `At ${textAt(statement, 'predicate', 'time')}, ${describeDeliveryStatement(statement) ?? 'the Project changed'}.`;
    if (row === undefined || listAt(statement, 'predicate', 'changes').length > 0)
      return [
        {
          part: 'Project',
          state: 'warning',
          text,
          next: 'run countersign records list --type project, and check that each change was intended',
        },
      ];
    checks.push({ part: 'Project', state: 'good', text });
  }
  return checks.slice(0, 1);
}

/** These types share their kind with other statements, such as the signatures of reports, so the search may take several pages. */
function lastOf(
  type: keyof typeof DELIVERY_TYPES,
  records: RecordIndex,
  within: Pick<OverviewOptions, 'scope'> & { readonly from: number },
  before?: number,
): IndexedRecord | undefined {
  const page = records.list({ ...within, kind: 'other' }, { limit: STATEMENTS_AT_ONCE, before });
  const last = page.records.find(({ predicateType }) => predicateType === DELIVERY_TYPES[type]);
  return last ?? (page.next === undefined ? undefined : lastOf(type, records, within, page.next));
}

const PLAIN: Readonly<Record<HealthState, string>> = {
  good: 'This part works.',
  warning: 'This part needs a look.',
  failing: 'This part does not work.',
  unknown: 'The state of this part is unknown.',
};

/** Parts are reduced to fixed names, because the name of a record source can be an address. */
const PARTS = [
  [new RegExp(`^${PROTECTION_PART}$`), PROTECTION_PART],
  [/^Project$/, 'Project'],
  [/ledger|disk|checkpoint/i, 'Ledger'],
  [/certificate|authority|\bCA\b/i, 'Certificates'],
] as const;

/** The server's own warning about the coverage is about a gap that has ended, too. */
const plainPart = ({ part, state }: HealthCheck): string =>
  part === COVERAGE_PART || (part === 'Coverage' && state === 'warning')
    ? COVERAGE_PART
    : part.startsWith('Notifications')
      ? part
      : (PARTS.find(([pattern]) => pattern.test(part))?.[1] ?? 'Webhook');

const withoutDetails = (checks: readonly HealthCheck[]): readonly HealthCheck[] =>
  [...Map.groupBy(checks, plainPart)].map(([part, own]) => {
    if ((part === PROTECTION_PART || part === 'Project') && own[0] !== undefined) return own[0];
    // The details name environments that the visitor may not see.
    if (part === COVERAGE_PART && own[0] !== undefined)
      return { ...own[0], part, text: 'The webhook had a coverage gap in the last 7 days.' };
    const state = worstOf(own);
    return {
      part,
      state,
      text: PLAIN[state],
      ...(state === 'good' ? {} : { next: 'ask an administrator, who sees the details' }),
    };
  });
