// SPDX-License-Identifier: Apache-2.0
// Installs the report APIs, and reads reports as Policy Reporter and Headlamp do.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Access, call, elements, field, kubectl, list } from '../api.ts';
import { waitFor } from '../process.ts';

export const OPEN_REPORTS = '/apis/openreports.io/v1alpha1';
export const POLICY_REPORTS = '/apis/wgpolicyk8s.io/v1alpha2';

const definitionOf = (plural: string): string =>
  readFileSync(join(import.meta.dirname, 'openreports', `openreports.io_${plural}.yaml`), 'utf8');

/** OpenReports took its schema from PolicyReport v1alpha2, so the definitions of that API are made by renaming. */
const asPolicyReport = (definition: string): string =>
  definition
    .replaceAll('openreports.io', 'wgpolicyk8s.io')
    .replace('name: v1alpha1', 'name: v1alpha2')
    .replace(/^( {2}name| {4}plural| {4}singular): (cluster)?report/gm, '$1: $2policyreport')
    .replace(/^( {4}kind| {4}listKind): (Cluster)?Report/gm, '$1: $2PolicyReport');

/** Installs both APIs, and waits until they answer. */
export async function installReportApis(access: Access): Promise<void> {
  const definitions = ['reports', 'clusterreports'].map(definitionOf);
  const all = [...definitions, ...definitions.map(asPolicyReport)].join('\n');
  const { code, stderr } = await kubectl(access, ['create', '-f', '-'], all);
  if (code !== 0) throw new Error(stderr);
  const paths = ['', 'cluster'].flatMap((scope) => [
    `${OPEN_REPORTS}/${scope}reports`,
    `${POLICY_REPORTS}/${scope}policyreports`,
  ]);
  for (const path of paths)
    await waitFor(path, async () => (await call(access, 'GET', path)).status === 200 || undefined, {
      patienceMs: 60_000,
    });
}

/** The results of all reports in a collection. */
export const resultsAt = async (access: Access, path: string): Promise<readonly unknown[]> =>
  (await list(access, path)).flatMap((report) => elements(report, 'results'));

/** A result as `Kind/name policy result`. */
export const lineOf = (result: unknown): string =>
  `${field(result, 'resources', 0, 'kind')}/${field(result, 'resources', 0, 'name')} ${field(result, 'policy')} ${field(result, 'result')}`;

/** The results of the OpenReports of a namespace, as sorted lines. */
export const linesIn = async (access: Access, namespace: string): Promise<readonly string[]> =>
  (await resultsAt(access, `${OPEN_REPORTS}/namespaces/${namespace}/reports`)).map(lineOf).sort();
