// SPDX-License-Identifier: Apache-2.0
// The webhook accepts a new record only if it was decided under the current settings and policies of its environment. Otherwise a pipeline
// could check with weaker rules. An environment can accept earlier versions for a while, by listing their digests under `grace`.
import { DAY_MS } from '../../../base/units.ts';
import { digestOfAll } from '../../config/binding.ts';
import { outOfDate } from '../../config/out_of_date.ts';
import type { Environment, Project } from '../../config/project.ts';
import { contentOf, type PolicyInForce } from '../../evaluate/binding.ts';
import type { PolicyReference } from '../../evaluate/decide/decision.ts';
import { DEFINITIONS, hasSameApprovers, hasSameSettings } from '../../record/binding.ts';
import type { DecisionPredicate } from '../../record/predicate.ts';
import { CHECK_AGAIN } from './record.ts';
import type { Refusal } from './set.ts';
import { isServerBehind, type Load, sinceWritten } from './stale.ts';

/** The Project and the policies that the webhook uses now in an environment. */
export interface InForce {
  readonly environment: Environment;
  readonly project: Project;
  readonly policies: readonly PolicyInForce[];
  /** What the server has loaded, the oldest first. Empty in a command. */
  readonly loads: readonly Load[];
  readonly now: Date;
}

/** One way in which a record differs from what is in force. `graceFor` is the digest under `grace` that accepts it. */
interface Difference {
  readonly text: string;
  readonly graceFor: string;
  readonly isServerBehind: boolean;
}

/** Why the Project or the policies of a record are not accepted; undefined if they are current or listed under `grace`. */
export function inForceRefusal(decided: DecisionPredicate, inForce: InForce): Refusal | undefined {
  const { environment, now } = inForce;
  const project = decided.projectDigest?.sha256;
  const policies = decided.policies.filter(({ name }) => name !== DEFINITIONS);
  if (project === undefined) return { message: 'it was decided without a Project', remedy: CHECK_AGAIN };
  if (policies.length === 0) return { message: 'it was decided without any policy', remedy: CHECK_AGAIN };
  // `until` is a date, and the grace includes that whole day.
  const graced = (environment.grace ?? []).flatMap(({ digest, until }) =>
    now.getTime() < Date.parse(until) + DAY_MS ? [digest.slice('sha256:'.length)] : [],
  );
  const ofProject = graced.includes(project)
    ? undefined
    : projectDifference(decided, project, graced, inForce);
  const ofPolicies = policyDifference({ ...decided, policies }, inForce);
  const differences = [ofProject, ofPolicies].flatMap((one) =>
    one === undefined || graced.includes(one.graceFor) ? [] : [one],
  );
  const each = [ofProject, ofPolicies].flatMap((one) => one?.graceFor ?? []);
  // The line of a denial has room for only one entry, so one digest stands for both differences.
  const both = each.length > 1 ? [digestOfAll(each)] : each;
  if (differences.length === 0 || both.some((digest) => graced.includes(digest))) return undefined;
  // Adding a grace changes the Project, so a record that binds the whole Project always needs one for that too.
  const digests = decided.settingsDigest === undefined ? [project, ...each] : both;
  const until = new Date(now.getTime() + DAY_MS).toISOString().slice(0, 10);
  const entries = [...new Set(digests)].map((digest) => `{digest: "sha256:${digest}", until: "${until}"}`);
  const refusal = {
    message: `it was decided ${differences.map(({ text }) => text).join(' and ')}`,
    remedy: `approve and check the change again, or add to environment ${JSON.stringify(environment.name)}: grace: [${entries.join(', ')}]`,
  };
  return differences.some((one) => one.isServerBehind) ? outOfDate(refusal) : refusal;
}

/**
 * Adds to a refusal that the server is out of date, if the record has a newer Project. Such a Project may list the person, key or ledger
 * that the server misses. `projectDigest` need not be verified, because only the advice depends on it.
 */
export function withStaleAdvice(
  refusal: Refusal,
  record: { readonly time: string; readonly projectDigest: string | undefined },
  { project, loads }: Pick<InForce, 'project' | 'loads'>,
): Refusal {
  const { projectDigest = project.digest } = record;
  const isOwn = ({ digests }: Load): boolean => digests.includes(projectDigest);
  const isBehind = projectDigest !== project.digest && isServerBehind(record, loads, isOwn, sinceWritten);
  return isBehind ? { ...refusal, ...outOfDate({ remedy: CHECK_AGAIN, ...refusal }) } : refusal;
}

/** How the record's Project differs. A grace for the settings covers every change that waits, whatever else its Project had. */
function projectDifference(
  decided: DecisionPredicate,
  digest: string,
  graced: readonly string[],
  { project, loads }: InForce,
): Difference | undefined {
  const difference = (text: string, graceFor: string): Difference => ({
    text: `under another Project${text}`,
    graceFor,
    isServerBehind: isServerBehind(decided, loads, ({ digests }) => digests.includes(graceFor), sinceWritten),
  });
  const settings = decided.settingsDigest?.sha256;
  if (settings === undefined)
    return digest === project.digest ? undefined : difference(` (sha256:${digest})`, digest);
  const isSame = hasSameSettings(decided, project) || graced.includes(settings);
  if (!hasSameApprovers(decided, project))
    return difference(
      isSame ? ', in which the requester or an approver has other keys or logins' : '',
      digest,
    );
  return isSame ? undefined : difference(' with other settings', settings);
}

/** How the record's policies differ. It may have more policies, but its approvals must be bound to exactly those of the Project. */
function policyDifference(decided: DecisionPredicate, inForce: InForce): Difference | undefined {
  const { policies, policiesDigest } = decided;
  const lackingOf = (wanted: readonly PolicyReference[]): readonly PolicyReference[] =>
    wanted.filter((policy) => !policies.some((one) => isSame(one, policy)));
  const own = inForce.policies.filter(({ isOwn }) => isOwn);
  const isBoundToOthers =
    policiesDigest !== undefined && policiesDigest.sha256 !== digestOfAll(own.map(contentOf));
  const missing = lackingOf(inForce.policies);
  const lacking = missing.length === 0 && isBoundToOthers ? own : missing;
  if (lacking.length === 0) return undefined;
  return {
    text: `without the current version of policy ${lacking.map(({ name }) => JSON.stringify(name)).join(', ')}`,
    graceFor: digestOfAll(policies.map(({ content, digest }) => (content ?? digest).sha256).sort()),
    isServerBehind: isServerBehind(decided, inForce.loads, (load) => lackingOf(load.policies).length === 0),
  };
}

/** `digest` depends on the folder and the compiler, which differ between a pipeline and a cluster. `content` does not. */
const isSame = (
  recorded: DecisionPredicate['policies'][number],
  { digest, content }: PolicyReference,
): boolean =>
  content === undefined || recorded.content === undefined
    ? recorded.digest.sha256 === digest
    : recorded.content.sha256 === content;
