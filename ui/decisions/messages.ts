// SPDX-License-Identifier: Apache-2.0
// `GET /v1/decisions/{id}/findings`: the messages of a decision's findings, for `countersign explain`. A record has none, so they come from
// its stored inputs.
import { unexplained } from '../../reports/explain/findings.ts';
import { notFound, type Reply, type Site, type Visit } from '../site/index.ts';
import { findDecision } from './lookup.ts';
import type { ExplainThread } from './view.ts';

export async function findingsApi(site: Site, visit: Visit, explaining: ExplainThread): Promise<Reply> {
  const own = await findDecision(site, visit);
  if (own === undefined) throw notFound('the decision');
  const { decision, indexed, proof } = own;
  const request = { state: site.place.state, toolchain: site.installation.toolchain, decision };
  // A record that does not verify could name the stored inputs of any environment.
  const result =
    proof.fault === undefined
      ? await explaining.ask(indexed.digest, () => request)
      : 'the record does not verify';
  const { findings, lack } = typeof result === 'string' ? unexplained(result) : result;
  return {
    kind: 'json',
    value: {
      entry: indexed.entry,
      findings: findings.map(({ message, remedy }) => ({ message, remedy })),
      lack,
    },
  };
}
