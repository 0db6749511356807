// SPDX-License-Identifier: Apache-2.0
// For `audit`: reports the drift of a protected environment as one further Decision. It joins the webhook's signed statements (stated.ts)
// with a comparison of the audited objects (compared.ts), which also works while no server runs.
import { hash } from 'node:crypto';
import { plural } from '../../base/text.ts';
import type { Environment } from '../../engine/config/project.ts';
import { serverFor } from '../../engine/config/server.ts';
import type { Drift } from '../../engine/delivery/drift/predicates.ts';
import { driftText } from '../../engine/delivery/drift/words.ts';
import { splitObjectId } from '../../engine/delivery/ids.ts';
import { type Decision, decide } from '../../engine/evaluate/decide/decision.ts';
import type { Finding } from '../../engine/evaluate/decide/finding.ts';
import type { LoadedProject } from '../../project/project.ts';
import { uuidv7 } from '../../project/uuid.ts';
import type { Args } from '../args.ts';
import { hostOf, type Io } from '../io.ts';
import { askedProject } from '../server/asked.ts';
import { type DriftComparer, openDriftComparer } from './compared.ts';
import { statedDriftOf } from './stated.ts';

const RULE = 'delivery.drift';
export const DRIFT_TITLES = new Map([[RULE, { title: 'The cluster runs what was approved' }]]);

const REMEDIES: Readonly<Record<Drift['kind'], string>> = {
  changed:
    'apply the approved set again (kubectl replace also removes added fields), or have the change approved',
  missing: 'apply the approved set again, or have the deletion approved',
  unapproved: 'delete the object, or have it approved',
};
const HOW = "name the webhook's ledger with --state DIR or --ledger URL, or its web UI with --server URL";

/** The drift audit of one environment. Pass it all audited objects, and then call `finish`. */
export interface DriftAudit extends Pick<DriftComparer, 'add'> {
  /**
   * `decision` is undefined if no drift was found. Unless `isWhole`, there may be more, and a warning has said why.
   * `isExpected` is false only for users of no drift detection: no flag, `server` or ledger shows a server that compares.
   */
  finish(): Promise<{
    readonly decision: Decision | undefined;
    readonly isWhole: boolean;
    readonly isExpected: boolean;
  }>;
}

/** Rejects with {EngineError} TOOLCHAIN_*. `finish` rejects if a ledger or server that a flag names cannot be read. */
export async function openDriftAudit(
  args: Args,
  io: Io,
  found: LoadedProject,
  environment: Environment,
): Promise<DriftAudit> {
  const comparer = await openDriftComparer(args, io, found, environment);
  const namespaces = args.list('namespaces');
  const isAudited = ({ id }: Pick<Drift, 'id'>): boolean =>
    namespaces.length === 0 || namespaces.includes(splitObjectId(id).namespace);
  const finish: DriftAudit['finish'] = async () => {
    const { objects, count, unknown, asOf, isUnused } = await statedDriftOf(
      args,
      io,
      found,
      environment.name,
    );
    const { changed, compared } = comparer.result();
    const findings = [
      ...objects.filter(isAudited).map((one) => findingOf(one, driftText(one).slice(one.id.length + 1))),
      ...changed
        .filter(({ id }) => !objects.some((one) => one.id === id))
        .map((one) =>
          findingOf(
            { ...one, kind: 'changed' },
            `equals no approved version in the record sources; it differs from the newest at ${one.paths.join(', ')}`,
          ),
        ),
    ];
    const left =
      count > objects.length
        ? `the server lists only ${objects.length} of ${count} objects with drift`
        : undefined;
    const why = unknown ?? left;
    if (why === undefined && findings.length === 0)
      hostOf(io).note(
        `no drift${asOf === undefined ? '' : ` as of ${asOf}`}, according to the statements of the webhook`,
      );
    const how = askedProject(args, found) === undefined ? HOW : 'countersign doctor checks the server';
    if (why !== undefined) hostOf(io).warn(`${uncheckedText(why, compared)}; ${how}`);
    const decision = findings.length === 0 ? undefined : decisionOf(findings, environment.name, io.now());
    const isNamed = driftFlagOf(args) !== undefined || serverFor(found.project, environment) !== undefined;
    return { decision, isWhole: why === undefined, isExpected: isNamed || isUnused !== true };
  };
  return { add: comparer.add, finish };
}

/** The flag that names a source of drift. With `--record`, a ledger is named for the records. */
export const driftFlagOf = (args: Args): string | undefined =>
  (args.has('record') ? ['server'] : ['server', 'state', 'ledger']).find((flag) => args.has(flag));

const uncheckedText = (why: string, compared: number): string =>
  compared === 0
    ? `drift was not checked: ${why}`
    : `drift was checked only in part: ${why}. Audit has compared ${plural(compared, 'object')} with their change bundles, which shows no missing or unapproved object`;

function findingOf({ id, kind, paths }: Pick<Drift, 'id' | 'kind' | 'paths'>, text: string): Finding {
  const { group, namespace, ...named } = splitObjectId(id);
  return {
    ...{ rule: RULE, result: 'fail', severity: 'high', controls: [], remedy: REMEDIES[kind] },
    message: `the object ${text}`,
    // An id has no version.
    object: {
      apiVersion: group === '' ? 'v1' : `${group}/*`,
      ...(namespace === '' ? {} : { namespace }),
      ...named,
    },
    ...(paths[0] === undefined ? {} : { path: paths[0] }),
  };
}

/** No policy is evaluated and the Decision is never recorded, so its digests cover only the findings. */
function decisionOf(findings: readonly Finding[], environment: string, now: Date): Decision {
  const digest = hash('sha256', JSON.stringify(findings));
  return decide({
    ...{ id: uuidv7(now), phase: 'audit', operations: ['CREATE'], enforced: true, environment, findings },
    ...{ passed: {}, evaluated: { objects: findings.length, rules: 1 }, policies: [] },
    ...{ inputDigest: digest, setDigest: digest, contextDigest: digest, time: now.toISOString() },
  });
}
