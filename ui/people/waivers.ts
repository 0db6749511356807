// SPDX-License-Identifier: Apache-2.0
// Lists every requested waiver with its state, for the web UI. A waiver lifts one rule for a limited time, once a second person approves
// it. The engine lists only the approved ones (`standing.waivers`), so the others are found among all signed statements.

import {
  type GatheredStatements,
  isWaivable,
  type Predicates,
  revocationsOf,
  scopeDigest,
  signatoriesOf,
  type Waiver,
} from '../../engine/approvals/index.ts';
import type { Project } from '../../engine/config/project.ts';
import { trustOf } from '../../project/people/standing.ts';
import { isNamedIn, type Site, type Visitor } from '../site/index.ts';

/** A signed request for a waiver. `notBefore` and `expires` are the requested times. */
export type WaiverRequest = Predicates['waiver'] & {
  readonly id: string;
  readonly requester: string;
  readonly how: 'key' | 'login' | 'forge';
  /** `invalid`: no approval could make it count. */
  readonly state: 'waiting' | 'approved' | 'expired' | 'revoked' | 'invalid';
  /** The waiver as the engine applies it, once it has an approval. */
  readonly waiver?: Waiver;
  /** The people who can approve it. */
  readonly able: readonly string[];
};

/** The requests of one environment, the oldest first. */
export function waiverRequests(
  { signed, standing }: GatheredStatements,
  project: Project,
  now: Date,
): readonly WaiverRequest[] {
  const requests = signed.filter((one) => one.kind === 'waiver');
  const [first] = requests;
  if (first === undefined) return [];
  const isRevoked = revocationsOf(signed);
  const { environment } = first.statement.predicate;
  const criteria = { from: project.waivers?.from ?? [], uses: ['waiver'], environment, now } as const;
  const approvers = signatoriesOf(project, trustOf(project), criteria).filter(({ by }) => by.length > 0);
  const isOver = ({ expires }: { readonly expires: string }): boolean => now.getTime() >= Date.parse(expires);
  return requests
    .map((one): WaiverRequest => {
      const { id, person: requester, how, statement } = one;
      const { predicate, subject } = statement;
      const waiver = standing.waivers.find((each) => each.id === id && each.requester === requester);
      const able = approvers.map(({ name }) => name).filter((name) => name !== requester);
      const about = { ...predicate, id, requester, how, able, ...(waiver && { waiver }) };
      // The signed subject must be the digest of the scope that the request states.
      const isValid = subject[0]?.digest.sha256 === scopeDigest(predicate) && isWaivable(predicate.rule);
      if (isRevoked(one)) return { ...about, state: 'revoked' };
      if (isOver(predicate)) return { ...about, state: 'expired' };
      if (!isValid || project.waivers === undefined) return { ...about, state: 'invalid' };
      return { ...about, state: waiver === undefined || isOver(waiver) ? 'waiting' : 'approved' };
    })
    .sort((a, b) => Date.parse(a.notBefore) - Date.parse(b.notBefore) || (a.id < b.id ? -1 : 1));
}

/** The number of waivers that this visitor can approve. Undefined if some statements could not be read. */
export async function waiversWaitingFor(
  site: Pick<Site, 'found' | 'people' | 'host'>,
  { approves, ...visitor }: Pick<Visitor, 'approves' | 'person' | 'alsoNamed'>,
): Promise<number | undefined> {
  const project = site.found()?.project;
  const all = await Promise.all(approves.map((name) => site.people.gathered(name)));
  if (all.some(({ standing }) => standing.unverified.length > 0)) return undefined;
  return all
    .flatMap((gathered) => (project === undefined ? [] : waiverRequests(gathered, project, site.host.now())))
    .filter(
      ({ state, able, requester }) =>
        state === 'waiting' && requester !== visitor.person && isNamedIn(able, visitor),
    ).length;
}
