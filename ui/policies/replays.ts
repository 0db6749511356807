// SPDX-License-Identifier: Apache-2.0
// Starts replays, and remembers the form of each one while its job is kept.
import { hash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Job, openJobs, type Runner } from '../jobs/index.ts';
import type { Site, Visitor } from '../site/index.ts';
import { periodOf } from './parts.ts';
import { mayRunRego, type Proposal } from './proposal.ts';
import { REGO_FILE, type ReplayAnswer, type ReplayQuestion } from './replay.ts';
import { settingOf } from './setting.ts';

export type ReplayRunner = Runner<ReplayQuestion, ReplayAnswer>;

/** A replay with its question and the fields that asked for it. */
export interface Started extends Pick<ReplayQuestion, 'proposal' | 'span'> {
  readonly job: Job<ReplayAnswer>;
  readonly form: URLSearchParams;
}

export interface Replays {
  /** Returns the id of the job. @throws {UiError} UI_UNAVAILABLE if too many wait */
  start(visitor: Visitor, proposal: Proposal, form: URLSearchParams): Promise<string>;
  /** Undefined if the replay is no longer kept, or belongs to another scope. */
  find(visitor: Visitor, id: string): Started | undefined;
  idle(): Promise<void>;
  close(): Promise<void>;
}

const LIMITS = { waiting: 3, deadlineMs: 300_000, keptMs: 3_600_000, kept: 16 } as const;
const BUDGET_MS = 240_000;
const MOST_FORMS = LIMITS.kept + LIMITS.waiting + 1;

/** Policies are loaded from files. The file is made and removed here, because a thread that is stopped cannot clean up. */
const withRegoFile =
  (run: ReplayRunner): ReplayRunner =>
  async (question, options) => {
    const { rego } = question.proposal;
    if (rego === undefined) return run(question, options);
    const folder = await mkdtemp(join(question.setting.place.state, 'replay-'));
    try {
      const regoFile = join(folder, REGO_FILE);
      await writeFile(regoFile, rego, { mode: 0o600 });
      return await run({ ...question, regoFile }, options);
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  };

export function openReplays(site: Site, run: ReplayRunner): Replays {
  const jobs = openJobs(withRegoFile(run), site.host.now, LIMITS);
  const asked = new Map<string, Omit<Started, 'job'>>();
  return {
    async start({ scope }, proposal, form) {
      const setting = settingOf(site);
      const span = { from: new Date(periodOf(setting.now).from), to: new Date(setting.now.getTime() + 1) };
      const ownKeys = (await site.server?.recordKeys()) ?? [];
      const { id } = jobs.start(scope, hash('sha256', JSON.stringify(proposal)), {
        setting,
        proposal,
        span,
        ownKeys,
        budgetMs: BUDGET_MS,
      });
      if (!asked.has(id)) asked.set(id, { proposal, span, form });
      for (const oldest of [...asked.keys()].slice(0, -MOST_FORMS)) asked.delete(oldest);
      return id;
    },
    find(visitor, id) {
      const [job, question] = [jobs.find(visitor.scope, id), asked.get(id)];
      if (job === undefined || question === undefined) return undefined;
      return question.proposal.rego === undefined || mayRunRego(visitor) ? { ...question, job } : undefined;
    },
    idle: jobs.idle,
    close: jobs.close,
  };
}
