// SPDX-License-Identifier: Apache-2.0
// Finds what ran in an environment at an earlier time, who approved it, and with which records. The webhook's signed statements name each
// record by its digest, so a copy with that digest is authentic wherever it comes from.
import { isInForce, type Timeline } from '../../engine/delivery/timeline/timeline.ts';
import { EngineError } from '../../engine/error.ts';
import { isLarge } from '../../engine/record/listing.ts';
import { type DecisionPredicate, decisionOf } from '../../engine/record/predicate.ts';
import { digestOfStatement } from '../../engine/record/revocation.ts';
import { clusterDriftOf } from '../../reports/summary/drift.ts';
import type { ApprovingRecord, EnvironmentHistory, SetInForce } from '../../reports/summary/history.ts';
import { field } from '../records/index.ts';
import type { ChangeContext } from './context.ts';
import { gapsSince } from './gaps.ts';
import { reportOf, type TimelineReport } from './reports.ts';
import { timelinesAt } from './timelines.ts';

type Context = Pick<ChangeContext, 'site' | 'environment' | 'keys' | 'isProtected'>;

/** The state of an environment at a time in the past. Rejects with {AttestError} LEDGER_* | ARCHIVE_* */
export async function historyAt(context: Context, time: Date): Promise<EnvironmentHistory> {
  const { site, environment: name, keys } = context;
  const clusters: EnvironmentHistory['clusters'][number][] = [];
  for (const signed of await timelinesAt(site.records, name, keys, time)) {
    const sets = await setsIn(context, signed.timeline);
    clusters.push({ cluster: signed.cluster, sets, drift: clusterDriftOf(signed, time.getTime()) });
  }
  const gaps = (await gapsSince(site.records, keys, name, time.getTime())).filter(
    ({ from }) => Date.parse(from) <= time.getTime(),
  );
  return { name, ...(clusters.length === 0 && { unknown: whyUnknown(context, time) }), clusters, gaps };
}

function whyUnknown({ site, environment, isProtected }: Context, time: Date): string {
  const filter = { scope: [environment], kind: 'delivery-event' } as const;
  const [first] = site.records.list(filter, { limit: 1, after: -1 }).records;
  if (first?.time !== undefined && Date.parse(first.time) > time.getTime())
    return `the webhook's statements about this environment begin at ${first.time}`;
  if (first !== undefined) return 'no key of the webhook has signed the statements about this environment';
  return isProtected || site.found() === undefined
    ? 'the ledger has no statement of the webhook about this environment'
    : 'the environment requires no record, so the webhook signs nothing about its sets';
}

async function setsIn(context: Context, timeline: Timeline): Promise<readonly SetInForce[]> {
  const starts = [...timeline.started.values()].filter(({ set }) => isInForce(timeline, set));
  const sets: SetInForce[] = [];
  for (const start of starts.sort((a, b) => (a.time < b.time ? -1 : 1))) {
    const { set, record, time: since, how } = start;
    const further = [...timeline.confirmed.values()].filter((one) => one.set === set && one.time >= since);
    const digests = [...new Set([record, ...further.map((one) => one.record)])];
    const decisions = await Promise.all(digests.map((digest) => decisionWith(context, digest)));
    const report = reportOf(timeline, set);
    sets.push({
      ...{ set, since, how, status: statusOf(report) },
      ...field('completeAt', report?.completeAt),
      ...field('readyAt', report?.readyAt),
      records: digests.map((digest, index) => ({
        ...(index === 0 &&
          field(
            'approvers',
            start.approvers?.map((person) => ({ person })),
          )),
        ...recordOf(digest, decisions[index]),
        ...field('revoked', timeline.revoked.get(digest)?.message),
      })),
      ...field('application', start.application),
      ...field('revision', start.revision),
      ...contentOf(decisions.find((one) => one !== undefined)),
    });
  }
  return sets;
}

function statusOf(report: TimelineReport | undefined): SetInForce['status'] {
  if (report === undefined) return 'started';
  if (report.status === 'partial' || report.status === 'extra') return report.status;
  if (report.status !== 'complete' || report.completeAt === undefined) return 'admitted';
  return report.readyAt === undefined ? 'complete' : 'ready';
}

function recordOf(digest: string, decision: DecisionPredicate | undefined): ApprovingRecord {
  if (decision === undefined) return { digest };
  const approvers = (decision.approvalRule?.got ?? []).map(({ person, role }) => ({ person, role }));
  return { digest, id: decision.id, time: decision.time, approvers };
}

const contentOf = (decision: DecisionPredicate | undefined) =>
  decision && {
    ...field('application', decision.scope.application),
    ...field('revision', decision.change?.id),
    images: decision.images.map(({ ref }) => ref),
    objects: isLarge(decision.set) ? decision.set.counts.objects : decision.set.objects.length,
  };

/** The decision in the record with this digest: from the ledger, or else from a change bundle. */
async function decisionWith({ site }: Context, digest: string): Promise<DecisionPredicate | undefined> {
  const [indexed] = site.records.list({ scope: 'all', digest }, { limit: 1 }).records;
  const statement =
    (indexed && (await site.records.row(indexed.entry)))?.payload ??
    (await site.server?.approvedSet(digest))?.statement ??
    (await site.publishedRecord?.(digest));
  const decision = statement && digestOfStatement(statement) === digest ? decisionOf(statement) : undefined;
  return decision instanceof EngineError ? undefined : decision;
}
