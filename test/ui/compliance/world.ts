// SPDX-License-Identifier: Apache-2.0
// A site whose compliance section works in the test's own thread.
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { signStatement } from '../../../attest/index.ts';
import { type Gap, gapStatement } from '../../../engine/record/gap.ts';
import { openState } from '../../../project/ledger/state.ts';
import { reportStatement } from '../../../reports/packs/sealed.ts';
import type { Runners } from '../../../ui/compliance/runners.ts';
import { complianceSection } from '../../../ui/compliance/section.ts';
import { assessAll } from '../../../ui/compliance/work/assess.ts';
import { archiveFiles, collectFiles } from '../../../ui/compliance/work/pack.ts';
import { openSite } from '../../../ui/open.ts';
import type { Reply, ServerLink, Site, Visitor } from '../../../ui/site/index.ts';
import { countersign } from '../../cli/world.ts';
import { directly } from '../jobs/direct.ts';
import { type Given, NOW, SIGNER, testSources, visit } from '../site.ts';

export const RUNNERS: Runners = {
  assess: directly(assessAll),
  collect: directly(collectFiles),
  archive: directly(archiveFiles),
};

export const PROJECT = `apiVersion: countersign.dev/v1alpha1
kind: Project
environments:
  - {name: production, tier: production, namespaces: [shop], packs: [{name: baseline}]}
  - {name: staging, tier: staging, namespaces: [test], packs: [{name: baseline}], rules: {pod.privileged: warn}}
ledger: {directory: .countersign}
ui: {frameworks: [acme.yaml, iso27001, faulty.yaml]}
`;

const FRAMEWORKS = {
  'acme.yaml': `kind: Controls
name: acme
title: ACME <rules>
controls:
  - {id: P/1, title: nothing is privileged, rules: [pod.privileged]}
  - {id: N-1, title: traffic is encrypted, rules: [network.ingress-tls]}
  - {id: R-1, title: changes are recorded, processes: [records]}
`,
  'faulty.yaml':
    'kind: Controls\nname: faulty\ncontrols: [{id: A, title: approved, processes: [aprovals]}]\n',
};

export const gap = (environments: readonly string[]): Uint8Array => {
  const times = { time: NOW.toISOString(), from: '2026-12-16T10:00:00.000Z', to: '2026-12-16T11:00:00.000Z' };
  return Buffer.from(
    gapStatement({ ...times, cause: 'off', environments, configuration: 'c' } satisfies Gap),
  );
};

const unused = (): never => {
  throw new Error('the compliance pages do not ask this');
};

export async function openWorld(given: Given) {
  const clock = { now: NOW };
  const sources = await testSources(given);
  const { state } = sources.place;
  const folder = dirname(state);
  for (const [name, text] of Object.entries(FRAMEWORKS)) writeFileSync(join(folder, name), text);
  // Opening the state folder writes its trust file.
  await openState(state, SIGNER, { now: () => NOW }).close();
  const server: ServerLink = {
    ...{
      health: unused,
      published: async () => [],
      sets: async () => [],
      approvedSet: unused,
      recordKeys: unused,
      reread: unused,
      vouchForLogin: unused,
    },
    requests: async () => [],
    requestContent: async () => undefined,
    signReport: async (list) => {
      const ledger = openState(state, SIGNER, { now: () => NOW });
      return ledger
        .append(await signStatement(reportStatement(list, NOW), SIGNER), SIGNER)
        .finally(() => ledger.close());
    },
  };
  const site = await openSite({ ...sources, server, host: { ...sources.host, now: () => clock.now } });
  await site.records.catchUp();
  const sections: { close?(): Promise<void> }[] = [];

  /** A section with nothing kept yet. `ready` visits a page when the work for it has ended. */
  function open(runners: Partial<Runners> = {}, changes: Partial<Site> = {}) {
    const section = complianceSection({ ...site, ...changes }, { ...RUNNERS, ...runners });
    sections.push(section);
    const get = (address: string, visitor?: Visitor): Promise<Reply> => visit(section, address, visitor);
    const ready = async (address: string, visitor?: Visitor): Promise<Reply> => {
      await get(address, visitor);
      await section.idle();
      return get(address, visitor);
    };
    return { section, get, ready };
  }

  return {
    ...{ site, server, folder, state, clock, open },
    command: (...argv: string[]) => countersign(argv, { now: () => NOW }),
    project: ['--project', join(folder, 'countersign.yaml')],
    close: async () => {
      for (const section of sections) await section.close?.();
      await site.close();
      await sources.close();
    },
  };
}

export const bytesOf = (reply: Reply): Buffer => {
  if (reply.kind === 'file') return Buffer.from(reply.bytes);
  throw new Error(`a reply of the kind ${reply.kind} is not a file`);
};
