// SPDX-License-Identifier: Apache-2.0
// `countersign check`: the flags, and the order of the work. evaluate.ts makes the decision; this file signs it, and writes the record, the
// change bundle and the reports.

import type { Environment } from '../../engine/config/project.ts';
import { type ChangeMetadata, withChangeMetadata } from '../../engine/evaluate/metadata.ts';
import { refuseDuplicates } from '../../engine/record/set.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { keepChange, keepsChanges } from '../../project/changes/keep.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import { type Args, type Command, excluding, withTopic } from '../args.ts';
import { type ExitCode, exitOf, UsageError } from '../exit.ts';
import { BUNDLE_FLAGS, REGISTRY_FLAGS } from '../flags/bundles.ts';
import { FAIL_ON_FLAG, failOnOf } from '../flags/fail_on.ts';
import { FILE_FLAG } from '../flags/file.ts';
import { refuseIdleState } from '../flags/idle.ts';
import { LAYOUT_FLAGS, layoutOf, nextSteps } from '../flags/layout.ts';
import { NAMESPACE_FLAGS_OF_POLICY } from '../flags/namespaces.ts';
import { PEOPLE_FLAGS } from '../flags/people.ts';
import { PACK_FLAG } from '../flags/policies.ts';
import { environmentOf } from '../flags/project.ts';
import { SEARCH_FLAGS } from '../flags/search.ts';
import { keyRequest, PASSWORD_FLAG } from '../flags/signing.ts';
import { VERSION_FLAGS } from '../flags/version.ts';
import { DELETE_FLAG } from '../inputs/deletes.ts';
import { openFetching } from '../inputs/fetching.ts';
import { SERVER_FLAGS, TOKEN_FLAG, tokensOf } from '../inputs/proved.ts';
import { RENDER_FLAGS } from '../inputs/render_flags.ts';
import { SCHEMA_FLAGS } from '../inputs/schema.ts';
import type { Io } from '../io.ts';
import { reportingErrors } from '../output/error_report.ts';
import { parseTargets, type ReportTarget, stageReports } from '../output/report.ts';
import { withAcceptedFindings } from './accepted.ts';
import {
  checkAllEnvironments,
  type EnvironmentResult,
  reportsIn,
  selectsAllEnvironments,
  usesPaths,
} from './all_environments.ts';
import type { ChangeBundleOutput } from './bundle.ts';
import { CHANGE_FLAGS, noteVersion2, statedChange } from './change.ts';
import { type CheckSettings, evaluateCheck, titlesOf } from './evaluate.ts';
import { localExplanation } from './explanation.ts';
import { FIX_FLAG, fixModeOf } from './fix/flag.ts';
import { recordDecision } from './record.ts';

// `render` is loaded with `check`, because they share nearly all of their code.
export { render } from './render.ts';

export const check: Command = {
  name: 'check',
  summary: 'Evaluates manifests against policies and decides: allow, deny or error.',
  positionals: '[PATH|-]…',
  details: [
    'PATH is a file or a folder; - is standard input. Without a path, this folder is checked, except what Git ignores, hidden folders',
    'and node_modules. Helm charts, Kustomize overlays and sources of Flux and Argo CD are rendered first. Files without Kubernetes',
    'objects are left out and counted. PATH may also be a remote chart: oci://HOST/PATH/NAME:VERSION, or its name with --repo.',
    'If environments name their paths, each is checked with its own, and then the files that belong to none.',
    'Without a Project, --policy and --pack, the shipped pack "baseline" is used: its newest version, or version 1 with a PATH.',
    'Exit code: 0 allowed, 1 denied, 2 usage, 3 input, 4 policy, 5 trust; 2 and above are errors.',
  ].join('\n'),
  first: 'env fetch policy pack namespace values format fail-on against fix record watch'.split(' '),
  flags: {
    ...FILE_FLAG,
    policy: {
      value: 'PATH',
      multiple: true,
      help: 'folder or file of Rego policies, or a policy bundle, native or Conftest style; adds to the packs of the environment',
    },
    ...PACK_FLAG,
    ...NAMESPACE_FLAGS_OF_POLICY,
    'strict-errors': {
      help: 'a builtin that fails is an error in Conftest rules too, as it always is in native ones',
    },
    env: {
      value: 'NAME',
      help: 'environment of the Project to check for; all: each of them (the default if environments name their paths)',
    },
    project: {
      value: 'FILE',
      help: 'the Project (default countersign.yaml in this folder, if there is one)',
    },
    data: { value: 'FILE', multiple: true, help: 'JSON or YAML whose keys become the document under data' },
    parameters: {
      value: 'FILE',
      help: 'JSON or YAML of parameters by rule: {"images.registry": {"registries": […]}}',
    },
    format: {
      alias: 'output',
      value: 'NAME[=FILE]',
      multiple: true,
      help: 'how to report: text (default), json, sarif, junit, html, markdown, github, gitlab-codequality, gitlab-sast, azure, tap, csv; several in one run, all but one to a file',
    },
    ...LAYOUT_FLAGS,
    against: {
      value: 'DIR|COMMIT',
      help: 'block only what is new since then; what was there before warns (not with --record)',
    },
    ...FIX_FLAG,
    ...SEARCH_FLAGS,
    ...SCHEMA_FLAGS,
    ...TOKEN_FLAG,
    ...withTopic('a server that decides', SERVER_FLAGS),
    watch: {
      short: 'w',
      excludes: ['record', 'server'],
      help: 'check again whenever a file changes, until you press Ctrl-C',
    },
    'no-cache': { help: 'compile policies and render again, and cache neither' },
    ...FAIL_ON_FLAG,
    record: {
      value: 'FILE',
      help: 'sign the decision, append it to the ledger and write the record here (needs --key and an environment, or --server)',
    },
    key: {
      value: 'FILE|URI',
      help: 'private key that signs the record (ECDSA P-256: PEM or of cosign, or in a KMS; countersign init makes one)',
    },
    ...PASSWORD_FLAG,
    state: {
      value: 'DIR',
      help: "folder of the ledger and of the policy bundle versions that were used (default .countersign, or the Project's ledger)",
    },
    ...withTopic('people', PEOPLE_FLAGS),
    ...withTopic('changes for protected environments', {
      ...CHANGE_FLAGS,
      ...excluding('against', excluding('fix', DELETE_FLAG)),
    }),
    ...VERSION_FLAGS,
    ...withTopic('charts, overlays and GitOps sources', RENDER_FLAGS),
    ...withTopic('policy bundles', { ...BUNDLE_FLAGS, ...REGISTRY_FLAGS }),
  },
  run: async (args, io) =>
    args.has('watch') ? (await import('../watch/inputs.ts')).watchInputs(args, io, run) : run(args, io),
};

function run(args: Args, io: Io): Promise<ExitCode> {
  const targets = parseTargets(args.list('format'));
  const context = {
    version: findInstallation().version,
    paths: args.positionals,
    project: args.text('project'),
    environment: args.text('env'),
  };
  return reportingErrors(() => checkAndReport(args, io, targets), targets, io, context);
}

/** Hands the check to a server (`--server`), or runs it here: for all environments, or for one after any `--fix`. */
async function checkAndReport(args: Args, io: Io, targets: readonly ReportTarget[]): Promise<ExitCode> {
  const failOn = failOnOf(args);
  layoutOf(args, () => []); // reports a wrong value before anything is read
  if (args.positionals.length === 0 && !args.has('from') && !args.has('delete')) noteUnreadInput(io);
  const mode = fixModeOf(args, targets);
  const stated = statedChange(args, io);
  const path = args.text('bundle');
  const bundle =
    path === undefined ? undefined : (await import('./bundle.ts')).openChangeBundleOutput(path, io);
  if (args.has('server'))
    return (await import('./server/check.ts')).checkOnServer(args, io, {
      targets,
      failOn,
      exitOf,
      stated,
      bundle,
    });
  const isRecorded = recordWanted(args);
  if (isRecorded && args.has('against'))
    throw new UsageError(
      '--record beside --against',
      'a record holds the whole decision: leave --against out',
    );
  const installation = findInstallation();
  const reader = openYamlReader(installation.toolchain);
  const found = findProject(args.text('project'), reader);
  refuseIdleState(args, found);
  const tokens = await tokensOf(args, found?.project, io);
  const key = isRecorded ? (await import('../sign/key.ts')).keyOnce(keyRequest(args), io) : undefined;
  const fetching = openFetching({ args, io, found, isSigned: isRecorded });
  const settings = { args, fetching, failOn, key, installation, reader, found, tokens, stated, bundle };
  const fix = async (scope: Environment | undefined | 'every') =>
    mode && (await import('./fix/index.ts')).fixFirst(scope, settings, { mode, io, targets });
  if (found !== undefined && selectsAllEnvironments(args, found.project)) {
    const run = { args, io, targets, ...(usesPaths(args, found.project) && (await fix('every'))) };
    return checkAllEnvironments(found.project, run, (environment, shared) =>
      checkFor(environment, settings, shared),
    );
  }
  const environment = environmentOf(args, found?.project);
  if (isRecorded && environment === undefined) throw withoutEnvironment();
  const fixed = await fix(environment);
  const checked = await checkFor(environment, settings, fixed?.io ?? io, fixed?.targets ?? targets);
  fixed?.conclude(checked.decision);
  if (checked.exit === 1 && checked.decision.verdict === 'allow')
    io.err('note: allowed with warnings; exit code 1, as --fail-on warn says\n');
  return checked.exit;
}

/**
 * Evaluates for one environment, or for none, and writes the outputs. `key` and the ledger's location (`place`) are set only with
 * `--record`. `stated` has the application and revision from the flags. `targets` is empty for `--env all`, which writes the reports
 * itself.
 * Reports wait in temporary files until the record is stored; `reports.place()` then delivers them. If a later step fails, record file and
 * change bundle are removed, and `takeBack` revokes an allow.
 */
async function checkFor(
  environment: Environment | undefined,
  settings: CheckSettings & {
    readonly stated: ChangeMetadata;
    readonly bundle: ChangeBundleOutput | undefined;
  },
  io: Io,
  targets: readonly ReportTarget[] = [],
): Promise<EnvironmentResult> {
  const { args, failOn, key, installation, found, stated, bundle } = settings;
  const place =
    key === undefined ? undefined : (await import('../ledger/locate.ts')).ledgerFromFlags(args, found);
  const evaluated = await evaluateCheck(environment, settings, io);
  const accepted = withAcceptedFindings(evaluated, environment, settings, io);
  const { prepared, skipped, origin, sources, documents } = accepted;
  const evaluation = withChangeMetadata(accepted.evaluation, stated);
  // If a ledger is among the record sources of a protected environment, the change bundle is also stored beside that ledger.
  const isStored = place !== undefined && keepsChanges(found?.project, environment);
  const bundling = bundle !== undefined || isStored ? await import('./bundle.ts') : undefined;
  bundling?.refuseUnbundled(documents); // refuses files whose secret values a change bundle would reveal
  if (place !== undefined && environment?.approvals !== undefined)
    noteVersion2(evaluation.set, evaluation.set, io);
  const { decision } = evaluation;
  const explanation = localExplanation(decision, args, installation);
  const layout = layoutOf(args, nextSteps(args, environment, explanation), reportsIn(args, found?.project));
  const isRecorded = place !== undefined && key !== undefined;
  const report = {
    version: installation.version,
    titles: titlesOf(prepared),
    ...{ skipped, sources, layout, explanation, paths: args.positionals, project: args.text('project') },
    ...(origin === undefined ? {} : { origin }),
    ...(isRecorded ? { record: args.text('record') ?? '' } : {}),
  };
  // With a record, a report that cannot be printed must throw, so that the allow is taken back.
  const printing = isRecorded && io.outOrThrow !== undefined ? { ...io, out: io.outOrThrow } : io;
  const reports = stageReports(decision, targets, printing, report);
  try {
    if (isRecorded) refuseDuplicates(evaluation.set, documents);
    // The record is on the disk before any report is printed: an allow that nobody can find later proves nothing.
    const written = isRecorded
      ? await recordDecision(evaluation, args.text('record') ?? '', io, {
          ...{ key, installation, place },
          policies: prepared.rules.policies,
        })
      : undefined;
    try {
      const files =
        written &&
        bundling?.changeBundleOf({ ...evaluated, evaluation, documents }, written.record, settings);
      if (written !== undefined) bundle?.put(files);
      reports.place();
      // This step comes last, because a cluster may use the stored change bundle at once.
      if (isStored && files !== undefined) await keepChange(files, place);
    } catch (error) {
      await written?.takeBack();
      bundle?.clear();
      throw error;
    }
  } finally {
    reports.drop();
  }
  return { decision, report, exit: exitOf(decision, failOn) };
}

/** A record without an environment would be valid everywhere, so it is refused. */
const withoutEnvironment = (): UsageError =>
  new UsageError(
    '--record needs an environment: an allow holds for one, never for all',
    'declare it in a Project (countersign init makes one) and name it with --env',
  );

/** Without a path, the folder is checked. Somebody who pipes manifests here may expect something else. */
function noteUnreadInput(io: Io): void {
  if (io.inIsPipe === true && io.env['CI'] === undefined)
    io.err('note: checking this folder; to check what is piped here, write: countersign check -\n');
}

function recordWanted(args: Args): boolean {
  if (args.has('record') === args.has('key')) return args.has('record');
  throw new UsageError(
    args.has('record') ? '--record needs --key' : '--key needs --record',
    'give both: --record FILE --key FILE',
  );
}
