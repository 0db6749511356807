// SPDX-License-Identifier: Apache-2.0
// Keeps the last answer about each environment that takes part in a promotion, so that admissions and pages need not wait for one.
import { failureOf } from '../../../base/error.ts';
import type { Project } from '../../../engine/config/project.ts';
import type { Refusal } from '../../../engine/delivery/bundle/set.ts';
import { joinEvidence, type ProvedEvidence } from '../../../engine/process/evidence.ts';
import type { PromotionEvidence } from '../../../engine/process/facts.ts';
import { type EvidenceReader, provedAnswer } from '../../../project/process/exchange.ts';

export interface EvidenceView {
  /** Asks afresh about some images, and remembers the answer. Rejects as the reader does */
  ask(
    name: string,
    images: readonly string[],
    read: EvidenceReader,
    project: Project,
  ): Promise<readonly ProvedEvidence[]>;
  /** Asks what has changed in these environments. Resolves with the message of a failure. */
  poll(names: readonly string[], read: EvidenceReader, project: Project): Promise<string | undefined>;
  /** Makes the polls cover these images too. */
  want(name: string, images: readonly string[]): void;
  known(name: string): PromotionEvidence;
  stale(name: string): Refusal | undefined;
}

export interface EvidenceViewOptions {
  readonly onChange: (name: string) => void;
  readonly now: () => Date;
  /** A clock that never jumps, in milliseconds. */
  readonly steadyMs: () => number;
}

interface Entry {
  evidence: PromotionEvidence;
  /** The wanted images, the latest last. */
  images: readonly string[];
  /** The version of the last poll's answer. Empty if the next poll must fetch the statements. */
  version: string;
  /** When the question of the last answer was sent. */
  answered?: { readonly steadyMs: number; readonly timeMs: number };
  failure?: string | undefined;
}

const STALE_MS = 5 * 60_000;
const MOST_WANTED = 1_000;
/** These errors may concern one environment, which must not hold up the others. */
const OF_ONE_ENVIRONMENT = ['SERVER_REFUSED', 'NOT_READY', 'TRUST_SHAPE'];

export function openEvidenceView({ onChange, now, steadyMs }: EvidenceViewOptions): EvidenceView {
  const entries = new Map<string, Entry>();
  const moment = (): NonNullable<Entry['answered']> => ({ steadyMs: steadyMs(), timeMs: now().getTime() });

  function entryOf(name: string): Entry {
    const entry = entries.get(name) ?? { evidence: { applied: [], revoked: [] }, images: [], version: '' };
    entries.set(name, entry);
    return entry;
  }

  /** Stores an answer, unless a later request has already been answered. */
  function store(
    name: string,
    evidence: PromotionEvidence,
    version: string,
    asked: NonNullable<Entry['answered']>,
  ): void {
    const entry = entryOf(name);
    if (asked.steadyMs < (entry.answered?.steadyMs ?? -Infinity)) return;
    const isSame = evidence === entry.evidence || outlineOf(evidence) === outlineOf(entry.evidence);
    Object.assign(entry, { version, answered: asked, failure: undefined }, isSame ? {} : { evidence });
    if (!isSame) onChange(name);
  }

  function want(name: string, images: readonly string[]): void {
    const entry = entryOf(name);
    const added = images.filter((image) => !entry.images.includes(image));
    if (added.length === 0) return;
    entry.images = [...entry.images, ...added].slice(-MOST_WANTED);
    entry.version = '';
  }

  const poll: EvidenceView['poll'] = async (names, read, project) => {
    const asked = moment();
    const questions = names.map((name) => ({
      name,
      images: entryOf(name).images,
      version: entryOf(name).version,
    }));
    try {
      for (const [index, answer] of (await read(questions)).entries()) {
        const { evidence, images } = entryOf(answer.name);
        const next = answer.records === undefined ? evidence : provedAnswer(answer, project, now()).evidence;
        store(answer.name, next, images === questions[index]?.images ? answer.version : '', asked);
      }
      return undefined;
    } catch (error) {
      const { code, message, hint } = failureOf(error);
      if (names.length > 1 && OF_ONE_ENVIRONMENT.includes(code)) {
        const failures = [];
        for (const name of names) failures.push(await poll([name], read, project));
        return failures.find((one) => one !== undefined);
      }
      for (const name of names) entryOf(name).failure = message;
      return hint === undefined ? message : `${message}; ${hint}`;
    }
  };

  return {
    want,
    known: (name) => entryOf(name).evidence,
    async ask(name, images, read, project) {
      want(name, images);
      const asked = moment();
      return (await read([{ name, images }])).map((answer) => {
        const proved = provedAnswer(answer, project, now());
        const { applied } = joinEvidence([entryOf(name).evidence, proved.evidence]);
        store(name, { applied, revoked: proved.evidence.revoked }, '', asked);
        return proved;
      });
    },
    poll,
    stale(name) {
      const { answered, failure } = entryOf(name);
      // The time of day may jump, so it counts only after a poll has failed.
      const ageMs =
        answered && Math.max(steadyMs() - answered.steadyMs, failure ? now().getTime() - answered.timeMs : 0);
      if (ageMs !== undefined && ageMs <= STALE_MS) return undefined;
      const since = ageMs === undefined ? 'yet' : 'for more than 5 minutes';
      return {
        message: `the revocations of ${JSON.stringify(name)} have not been read ${since}${failure ? `: ${failure}` : ''}`,
        remedy: 'try again when the server of that environment answers; countersign doctor shows its state',
      };
    },
  };
}

const outlineOf = ({ applied, revoked }: PromotionEvidence): string =>
  [...applied.map(({ statement }) => statement), ...revoked.map(({ digest }) => digest)].sort().join();
