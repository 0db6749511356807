// SPDX-License-Identifier: Apache-2.0
// A site whose ledger trusts the key of its records, with both sections working in the test's own thread.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { openLedgerReader } from '../../../attest/index.ts';
import { readDecision } from '../../../engine/record/predicate.ts';
import { writeTrust } from '../../../project/ledger/state.ts';
import { explainer } from '../../../ui/decisions/explainer.ts';
import { decisionsSection } from '../../../ui/decisions/index.ts';
import type { ReadingThread } from '../../../ui/diff/index.ts';
import { openSite } from '../../../ui/open.ts';
import { readOwnRules } from '../../../ui/policies/own.ts';
import { replayProposal } from '../../../ui/policies/replay.ts';
import { policiesSection } from '../../../ui/policies/section.ts';
import { reviewSection } from '../../../ui/review/index.ts';
import type { Reply, Section, Site, Sources, Visitor } from '../../../ui/site/index.ts';
import { directly } from '../jobs/direct.ts';
import {
  bodyOf,
  type Decided,
  decided,
  follow,
  type Given,
  record,
  SIGNER,
  testSources,
  visit,
} from '../site.ts';

/** Answers each key once. */
function withoutThread<Question, Answer>(
  work: (question: Question) => Answer | Promise<Answer>,
): ReadingThread<Question, Answer> {
  const answers = new Map<string, Answer>();
  return {
    ask: async (key, question) => {
      const answer = answers.get(key) ?? (await work(await question()));
      answers.set(key, answer);
      return answer;
    },
    close: async () => undefined,
  };
}

export const reviewOf = (site: Site): Section => reviewSection(site, withoutThread(explainer()));

export async function worldOver(sources: Sources) {
  const site = await openSite(sources);
  await site.records.catchUp();
  const decisions = decisionsSection(site, withoutThread(explainer()));
  const policies = policiesSection(site, {
    rules: withoutThread(readOwnRules),
    replay: directly(replayProposal),
  });
  const both = { routes: [...decisions.routes, ...reviewOf(site).routes, ...policies.routes] };
  const get = (address: string, visitor?: Visitor): Promise<Reply> => follow(both, address, visitor);
  const post = (form: Record<string, string>, visitor?: Visitor) =>
    visit(both, '/ui/policies/replay', visitor, form);
  return {
    ...{ site, get, post },
    poll: async (id: string, visitor?: Visitor) =>
      JSON.parse(bodyOf(await get(`/v1/decisions/${id}`, visitor))),
    /** Starts a replay, waits for its end, and returns the address of its result. */
    replay: async (form: Record<string, string>): Promise<string> => {
      const reply = await post(form);
      if (reply.kind !== 'redirect') throw new Error(bodyOf(reply));
      await policies.idle();
      return reply.to;
    },
    close: async () => {
      await policies.close?.();
      await site.close();
    },
  };
}

export async function openWorld(given: Given = {}) {
  const sources = await testSources({ records: [], ...given });
  const { state } = sources.place;
  mkdirSync(join(state, '..', 'signed'));
  writeTrust(state, SIGNER, (await openLedgerReader(await sources.rows())).trustedRoot());
  const world = await worldOver(sources);
  return {
    ...world,
    state,
    /** Records a decision. */
    add: async (one: Decided) => {
      const statement = decided(one);
      await record(state, [statement]);
      await world.site.records.catchUp();
      return { ...readDecision(statement), statement };
    },
    close: async () => {
      await world.close();
      await sources.close();
    },
  };
}

export type World = Awaited<ReturnType<typeof openWorld>>;

/** The words of a page's heading. On the page of a change, the heading of its check. */
export const titleOf = (reply: Reply): string =>
  (/<h3 id="check">(.*?)<\/h3>/s.exec(bodyOf(reply)) ?? /<h1>(.*?)<\/h1>/s.exec(bodyOf(reply)))?.[1]?.replace(
    /<[^>]*>/g,
    '',
  ) ?? '';

/** The bytes of a download. */
export function bytesOf(reply: Reply): Uint8Array {
  if (reply.kind !== 'file') throw new Error(`the reply is a ${reply.kind}`);
  return reply.bytes;
}
