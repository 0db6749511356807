// SPDX-License-Identifier: Apache-2.0
// `countersign audit`: evaluates the objects that already run in a cluster, with one decision for each namespace. The webhook sees only new
// writes, so this is how older objects are checked.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { whyOf } from '../../base/error.ts';
import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import { isProtected } from '../../engine/config/delivery.ts';
import type { Environment } from '../../engine/config/project.ts';
import { type Decision, EngineError } from '../../engine/index.ts';
import { unknownKindWarnings } from '../../engine/policy/inventory.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject, type LoadedProject } from '../../project/project.ts';
import { type Args, type Command, excluding } from '../args.ts';
import { type CheckSettings, evaluateCheck, titlesOf } from '../check/evaluate.ts';
import { recordDecision } from '../check/record.ts';
import { type ExitCode, exitOf, UsageError } from '../exit.ts';
import { FAIL_ON_FLAG, failOnOf } from '../flags/fail_on.ts';
import { explainHint, LAYOUT_FLAGS, layoutOf } from '../flags/layout.ts';
import { POSTGRES_FLAG } from '../flags/ledger.ts';
import { PACK_FLAG } from '../flags/policies.ts';
import { environmentOf, refuseOtherCluster } from '../flags/project.ts';
import { keyRequest, PASSWORD_FLAG } from '../flags/signing.ts';
import { hostOf, type Io } from '../io.ts';
import { writeReports } from '../output/report.ts';
import { askedProject, refuseServerFlags } from '../server/asked.ts';
import { SERVER_FLAGS } from '../server/flags.ts';
import { DRIFT_TITLES, type DriftAudit, driftFlagOf, openDriftAudit } from './drift.ts';
import { type AuditBatch, auditBatches } from './running.ts';

export const audit: Command = {
  name: 'audit',
  summary: 'Evaluates what already runs in a cluster, as check and the webhook would.',
  positionals: '',
  details: [
    'Lists the kinds that the webhook evaluates, with your kubeconfig, and changes nothing. Each namespace gets its own Decision.',
    'Objects without a namespace get one too, if the environment is clusterScoped. Waivers and exemptions count as in check.',
    'Approvals do not count, because they cover one set of objects. To audit continuously, use serve --audit-every.',
    "In a protected environment, drift fails the audit. It is read from the webhook's ledger or web UI, and found by comparing with the record sources.",
    'With --learn it reads the ledger instead of a cluster, and prints a patch that adds deliverers and derived to the Project.',
    'Exit code: 0 everything is allowed; 1 something is denied or has drifted; 3 there is nothing to evaluate; 5 the cluster cannot be read, or drift is unknown although a server should know it.',
  ].join('\n'),
  flags: {
    env: { value: 'NAME', help: 'environment of the Project whose namespaces are audited' },
    project: {
      value: 'FILE',
      help: 'the Project (default countersign.yaml in this folder, if there is one)',
    },
    namespaces: {
      value: 'NAME',
      multiple: true,
      help: 'audit only this namespace (default: those of the environment; without one, all)',
    },
    kubeconfig: { value: 'FILE', help: 'kubeconfig of the cluster (default: the one that kubectl uses)' },
    context: { value: 'NAME', help: 'context of the kubeconfig (default the current one)' },
    cluster: {
      value: 'NAME',
      help: 'name of this cluster in the Project; required if the environment belongs to a cluster',
    },
    without: {
      value: 'RESOURCE',
      multiple: true,
      help: 'resource to leave out, such as configmaps, if you lack the right to list it',
    },
    'all-roles': { help: 'also evaluate the roles and bindings that Kubernetes creates itself' },
    policy: {
      value: 'PATH',
      multiple: true,
      help: 'folder or file of Rego policies, or a policy bundle; adds to the packs',
    },
    ...PACK_FLAG,
    format: {
      value: 'text|json',
      help: 'text: a report for each namespace (default); json: an array of Decisions',
    },
    ...LAYOUT_FLAGS,
    ...FAIL_ON_FLAG,
    record: {
      value: 'DIR',
      needs: ['key'],
      help: 'sign each Decision, append it to the ledger and write its record to this folder',
    },
    key: {
      value: 'FILE|URI',
      help: 'with --record, the private key that signs the records, or URI of a key in a KMS; otherwise the SSH key for the server',
    },
    ...PASSWORD_FLAG,
    state: {
      value: 'DIR',
      help: 'folder of the ledger (default: the ledger of the Project, or .countersign)',
    },
    ...excluding('server', POSTGRES_FLAG),
    server: {
      value: 'URL',
      help: 'ask the web UI of countersign serve (--ui-listen) at this address for drift (default: the server of the Project)',
    },
    'server-ca': { value: 'FILE', needs: ['server'], help: 'CA certificates (PEM) that prove the server' },
    'id-token': SERVER_FLAGS['id-token'],
    login: SERVER_FLAGS.login,
    learn: {
      excludes: [
        ...'namespaces kubeconfig context cluster without all-roles policy format record server id-token login key'.split(
          ' ',
        ),
        ...Object.keys({ ...LAYOUT_FLAGS, ...FAIL_ON_FLAG }),
      ],
      help: 'propose deliverers and derived from the admissions in the ledger, as a patch of the Project',
    },
    days: { value: 'N', needs: ['learn'], help: 'how many days --learn looks back (default 7)' },
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const format = args.text('format') ?? 'text';
  if (args.positionals.length > 0 || (format !== 'text' && format !== 'json'))
    throw new UsageError(
      args.positionals.length > 0 ? 'an audit takes no path' : `unknown format ${JSON.stringify(format)}`,
      'countersign audit --env NAME [--format text|json]',
    );
  if (args.has('learn')) return (await import('./learn/learn.ts')).learn(args, io);
  const installation = findInstallation();
  const reader = openYamlReader(installation.toolchain);
  const found = findProject(args.text('project'), reader);
  const environment = environmentOf(args, found?.project);
  refuseOtherCluster(args.text('cluster'), environment);
  if (askedProject(args, found) === undefined)
    refuseServerFlags(args, [
      'kubeconfig',
      'context',
      ...(args.has('record') ? ['key'] : []),
      ...(args.has('server') ? ['id-token'] : []),
    ]);
  if (args.has('record') && environment === undefined)
    throw new UsageError('--record needs an environment', 'declare it in a Project and name it with --env');
  const key = args.has('record') ? (await import('../sign/key.ts')).keyOnce(keyRequest(args), io) : undefined;
  // `tokens` is empty, because an audit is no CI job and has no id token.
  const setting = { args, failOn: failOnOf(args), key, installation, reader, found, tokens: {} };
  const drift = await driftAuditOf(args, io, found, environment);
  const decisions: Decision[] = [];
  let highest: ExitCode = 0;
  for await (const running of auditBatches(args, io, { project: found?.project, environment })) {
    const { decision, exit } = await evaluate(running, environment, { setting, io, format, drift });
    decisions.push(decision);
    if (exit > highest) highest = exit;
  }
  const { decision: drifted, isWhole = true, isExpected = false } = (await drift?.finish()) ?? {};
  if (drifted !== undefined) decisions.push(drifted);
  if (drifted !== undefined && format === 'text') {
    io.out('drift:\n');
    writeReports(drifted, [{ format }], io, {
      version: installation.version,
      titles: DRIFT_TITLES,
      layout: layoutOf(args, explainHint),
    });
  }
  if (highest === 0 && (drifted !== undefined || (!isWhole && setting.failOn === 'warn'))) highest = 1;
  if (highest === 0 && !isWhole && isExpected) highest = 5;
  if (decisions.length === 0)
    throw new EngineError('INPUT_EMPTY', 'the cluster has no objects to evaluate', {
      hint: 'check the namespaces of the environment, and the context of the kubeconfig',
    });
  if (format === 'json') io.out(`${jsonText(decisions, 2)}\n`);
  return highest;
}

/** Undefined unless the environment is protected. @throws {UsageError} for a source of drift that would have no effect */
async function driftAuditOf(
  args: Args,
  io: Io,
  found: LoadedProject | undefined,
  environment: Environment | undefined,
): Promise<DriftAudit | undefined> {
  if (found !== undefined && environment !== undefined && isProtected(environment))
    return openDriftAudit(args, io, found, environment);
  const idle = driftFlagOf(args);
  if (idle !== undefined)
    throw new UsageError(
      `--${idle} has no effect: only an environment that requires a record has drift`,
      'name a protected environment with --env, or leave the flag out',
    );
  if (environment === undefined && found?.project.environments.some(isProtected))
    hostOf(io).warn('drift was not checked: name a protected environment with --env');
  return undefined;
}

interface AuditRun {
  readonly drift: DriftAudit | undefined;
  readonly setting: Omit<CheckSettings, 'running'>;
  readonly io: Io;
  readonly format: 'text' | 'json';
}

/** Evaluates one batch as `check` would, with the cluster's objects (`running`) instead of files. Records it if there is a key. */
async function evaluate(
  { name, title, sources, inventory }: AuditBatch,
  environment: Environment | undefined,
  { setting, io, format, drift }: AuditRun,
): Promise<{ readonly decision: Decision; readonly exit: ExitCode }> {
  const { args, key, installation, found, failOn } = setting;
  // Objects from a cluster are not rendered, so they have no render warnings and no fields that differ with each rendering (`unstable`).
  const running = { sources, warnings: [], unstable: [] };
  const { evaluation, prepared, documents } = await evaluateCheck(
    environment,
    { ...setting, running, inventory },
    io,
  );
  drift?.add(documents);
  // Rules may read other objects of the cluster (`inventory`). Warns of policies for which it is unknown which kinds they need there.
  const policies = inventory === undefined ? [] : prepared.rules.policies;
  for (const warning of policies.flatMap(({ parts }) => unknownKindWarnings(parts))) hostOf(io).warn(warning);
  if (key !== undefined) {
    const place = (await import('../ledger/locate.ts')).ledgerFromFlags(args, found);
    const file = join(createRecordFolder(args), `${name}.json`);
    await recordDecision(evaluation, file, io, {
      key,
      installation,
      place,
      policies: prepared.rules.policies,
    });
  }
  const { decision } = evaluation;
  if (format === 'text') {
    io.out(`${oneLine(title)}:\n`);
    const layout = layoutOf(args, explainHint);
    const report = { version: installation.version, titles: titlesOf(prepared), layout };
    writeReports(decision, [{ format }], io, report);
  }
  return { decision, exit: exitOf(decision, failOn) };
}

function createRecordFolder(args: Args): string {
  const folder = args.text('record') ?? '';
  try {
    mkdirSync(folder, { recursive: true });
    return folder;
  } catch (cause) {
    throw new UsageError(
      `--record ${JSON.stringify(folder)} cannot be created: ${whyOf(cause)}`,
      'name a folder',
    );
  }
}
