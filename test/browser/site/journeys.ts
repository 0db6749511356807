// SPDX-License-Identifier: Apache-2.0
// The questions of the three people, each from the login to its answer. They only click, type and read, so they also run without JavaScript.
import { readFileSync } from 'node:fs';
import { parse } from 'csv-parse/sync';
import { type Release, WAITING } from '../../../cli/demo/example/index.ts';
import { expectParts, expectSame } from '../../cluster/checks/tally.ts';
import { type Company, PROJECTS, TRUST } from './company.ts';
import type { Reader } from './reader.ts';

export const nameOf = ({ application, version }: Release): string => `${application.name} ${version}`;

/** The page of a change folds its proof away. */
async function unfoldProof({ main }: Reader): Promise<void> {
  await main.locator('#proof').waitFor({ state: 'attached' });
  for (const summary of await main.getByText('Rules, evidence and proof').all()) await summary.click();
}

/** Where is my deployment, why is it blocked, and who can unblock it? Returns the address that alice sends to the approver. */
export async function operator(alice: Reader, { server }: Company, release: Release): Promise<string> {
  const { main } = alice;
  await alice.logIn(`${server.url}/ui`, 'alice');
  await alice.goTo('Deployments');
  await alice.press(
    main.getByRole('navigation', { name: 'Environments' }).getByRole('link', { name: 'production' }),
  );
  await alice.reloadUntil(nameOf(release));
  await alice.keep('operator-1-deployments');
  await alice.follow(nameOf(release));
  await alice.reloadUntil(/Ask bob\b(?! or| and)/);
  await alice.sees([`${nameOf(release)} waits for approval in production`], main.locator('h1'));
  await alice.sees([/carol\s*Approved as security/, '1 approval as security']);
  await alice.keep('operator-2-change');
  expectSame(
    'buttons with which the requester could approve',
    await main.getByRole('button', { name: 'Approve' }).count(),
    0,
  );
  return alice.page.url();
}

/** Bob reads the differences and signs. The job then passes, and its record verifies offline with his approval. */
export async function approver(
  bob: Reader,
  company: Company,
  release: Release,
  address: string,
): Promise<void> {
  await company.check(1, release);
  await bob.logIn(address, 'bob');
  await bob.sees([`replicas: ${release.replicas}`, `:${release.version}@sha256:`], bob.main.locator('ins'));
  await bob.keep('operator-3-approval');
  await bob.sign('Approve');
  await bob.keep('operator-4-signed');
  const file = await bob.download(bob.main.getByRole('link', { name: 'Download the signed file' }));
  expectSame('the fields of the signed file', Object.keys(JSON.parse(readFileSync(file, 'utf8'))), [
    'mediaType',
    'payloadType',
    'payload',
    'idToken',
  ]);
  await company.check(0, release);
  const verified = await company.run(
    0,
    ...['verify', 'record', 'record.json', '--env', 'production', '--manifests', 'job.yaml', ...TRUST],
    ...['--project', 'countersign.yaml', '--approvals', 'signed'],
  );
  expectParts('verify record', verified, ['2 of 2 as "security"', 'bob (by login', 'carol (by key']);
}

/** What is denied across 200 projects, and is the webhook itself healthy? */
export async function engineer(frank: Reader, { server, pipeline }: Company): Promise<void> {
  const { main } = frank;
  await pipeline.apply(WAITING, 'development', { dryRun: true });
  await frank.logIn(`${server.url}/ui`, 'frank');
  await frank.reloadUntil('See all projects');
  await frank.reloadUntil('The webhook is healthy');
  await main.locator('#health summary').click();
  const health = main.locator('#health tbody tr');
  await frank.sees(
    [/webhook/i, /admissions/i, /ledger/i, /certificate/i],
    health.filter({ has: frank.page.locator('.allow') }),
  );
  await frank.keep('engineer-1-overview');
  await frank.follow('See all projects');
  const link = main.locator('a[download][href*="projects"]');
  const projects: readonly Record<string, string>[] = parse(readFileSync(await frank.download(link)), {
    columns: true,
    bom: true,
  });
  const denied = projects.filter((row) => row['Project']?.includes('/') && Number(row['Denied']) > 0);
  expectSame('the projects with a denial', denied.length, DENIED_PROJECTS);
  await frank.sees([`${DENIED_PROJECTS} of ${PROJECTS} projects had denials`], main.locator('h1'));
  await frank.keep('engineer-2-organisation');
  await frank.press(main.locator('a[href*="project=data%2Frecommendations"][href*="verdict=deny"]'));
  await frank.keep('engineer-3-denials');
  await frank.press(
    main.getByRole('row').filter({ hasText: 'staging' }).getByRole('link', { name: 'recommendations' }),
  );
  await frank.sees(['was denied in staging'], main.locator('h1'));
  await unfoldProof(frank);
  await frank.sees(['images.registry', 'pod.run-as-non-root', 'runAsUser: 0', 'countersign verify record']);
  await frank.keep('engineer-4-decision');
}

/** Six of the story's own projects, and 88 of the further ones: five of every eleven checks have a mistake that denies. */
const DENIED_PROJECTS = 6 + 88;

/** Which controls hold, where are the exceptions, and can I hand this to the auditor? */
export async function complianceManager(grace: Reader, company: Company): Promise<void> {
  const { main, page } = grace;
  await grace.logIn(`${company.server.url}/ui`, 'grace');
  await grace.goTo('Compliance');
  await grace.sees([/controls hold in production/], main.locator('h1'));
  await grace.keep('compliance-1-frameworks');
  const production = main.getByRole('table', { name: 'Frameworks in production' });
  await grace.press(production.getByRole('link', { name: /SOC 2/ }));
  await grace.press(main.getByRole('link', { name: /^CC6\.8/ }));
  await grace.sees(['CC6.8 holds only partly', 'images.provenance or images.signature']);
  await grace.keep('compliance-partly');
  await grace.goTo('Compliance');
  await grace.press(production.getByRole('link', { name: /Pod Security Standards/ }));
  await grace.keep('compliance-2-framework');
  await grace.press(main.getByRole('row').filter({ hasText: 'baseline/hostNamespaces' }).getByRole('link'));
  await grace.sees(['pod.host-namespaces', 'node-agent']);
  await grace.keep('compliance-3-control');
  await grace.press(main.locator('a[href$="/rules/pod.host-namespaces"]'));
  await grace.sees(["Pods stay out of the host's namespaces"], main.locator('h1'));
  await grace.press(main.getByRole('table', { name: 'Decisions' }).getByRole('link', { name: 'node-agent' }));
  await unfoldProof(grace);
  await grace.sees(['The proof holds', 'pod.host-namespaces', /waive/i]);
  await grace.keep('compliance-4-record');
  await grace.goTo('Overview');
  await grace.press(main.locator('a[href^="/ui/exceptions"]'));
  await grace.sees([
    'The agent reads the network counters of its node',
    'The log shipper reads the log files of its node',
  ]);
  await grace.keep('compliance-5-exceptions');
  await grace.goTo('Compliance');
  await grace.press(main.locator('a[href^="/ui/compliance/evidence"]'));
  await page.getByRole('combobox', { name: 'Framework' }).selectOption('soc2');
  await grace.press(main.getByRole('button', { name: 'Make the evidence pack' }));
  const pack = await grace.download(main.locator('a[href$="/file"]'));
  await grace.keep('compliance-6-pack');
  await company.run(0, 'verify', 'report', pack, ...TRUST);
}
