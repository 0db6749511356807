// SPDX-License-Identifier: Apache-2.0
// The core of `check`, `audit` and `approve`: reads the objects, loads the rules, gathers the facts and evaluates.
import type { Environment } from '../../engine/config/project.ts';
import { withUnread } from '../../engine/evaluate/decide/unread.ts';
import { withRemovals } from '../../engine/evaluate/deletes.ts';
import { type EnvironmentRules, openEvaluator } from '../../engine/evaluate/index.ts';
import type { ChangeMetadata } from '../../engine/evaluate/metadata.ts';
import { codesOf } from '../../engine/evaluate/rules.ts';
import { withSetVersion } from '../../engine/evaluate/set_version.ts';
import type { Change, Evaluation, Source } from '../../engine/index.ts';
import type { Document } from '../../engine/manifest/index.ts';
import type { SetHeading } from '../../engine/record/listing.ts';
import { refuseTooManyRules } from '../../engine/record/statement.ts';
import type { Renderer } from '../../engine/render/index.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import type { BundleSettings } from '../../project/bundles/settings.ts';
import { withSpareDefaults } from '../../project/discover/defaults.ts';
import { type EvaluatedObjects, nameForRecord, withOthers } from '../../project/discover/documents.ts';
import { withParts } from '../../project/discover/parts.ts';
import { withoutRenderedValues } from '../../project/discover/rendered_values.ts';
import type { ReadSources } from '../../project/discover/sources.ts';
import { withUnusedTests } from '../../project/discover/test_hooks.ts';
import { withPlaces } from '../../project/discover/trace_findings.ts';
import {
  missingFiles,
  objectsBesideDockerfiles,
  unevaluatedFiles,
  withTypedFiles,
} from '../../project/discover/typed_files.ts';
import type { Installation } from '../../project/installation.ts';
import type { OpenedKey } from '../../project/keys.ts';
import { type PreparedRules, prepare } from '../../project/policies/prepare.ts';
import type { GatheredPromotion } from '../../project/process/gather.ts';
import { type LoadedProject, userCache } from '../../project/project.ts';
import { uuidv7 } from '../../project/uuid.ts';
import type { Args } from '../args.ts';
import { bundleSettings } from '../flags/bundles.ts';
import { blockingSeverity } from '../flags/fail_on.ts';
import { refuseAgainst, refuseIdleFlags } from '../flags/idle.ts';
import { usesStatements } from '../flags/people.ts';
import { policiesFromFlags } from '../flags/policies.ts';
import { isExcludedBy } from '../flags/search.ts';
import { noteDeletes } from '../inputs/deletes.ts';
import { type Fetching, openFetching } from '../inputs/fetching.ts';
import { describeSearch } from '../inputs/origin.ts';
import { warnUnrecordable } from '../inputs/protected.ts';
import { claimsFor, trustDigestFor } from '../inputs/proved.ts';
import { readInputs, refuseUnstable, skippedOf, withRenderFindings } from '../inputs/render.ts';
import { rendererFor } from '../inputs/renderer.ts';
import { type CheckedObjects, prepareObjects } from '../inputs/schema.ts';
import { hostOf, type Io } from '../io.ts';
import { withProgress } from '../output/progress.ts';
import type { SkippedCounts } from '../output/skipped.ts';

/** The settings of a check that are the same for every environment. */
export interface CheckSettings {
  readonly args: Args;
  /** The weakest result of a finding that leads to exit code 1. */
  readonly failOn: 'fail' | 'warn';
  /** Opens the key that signs the record. Undefined if no record is wanted. */
  readonly key: (() => Promise<OpenedKey>) | undefined;
  /** Set if a person approves the objects. They are then read as for a record, because an approval covers the same set. */
  readonly isApproved?: true;
  /** For an approval of a set of version 2: its heading, and the ids of further objects to delete. */
  readonly version2?: { readonly heading: SetHeading; readonly removals: readonly string[] } | undefined;
  /** The application and the revision from the flags of a check. */
  readonly stated?: ChangeMetadata;
  readonly installation: Installation;
  readonly reader: YamlReader;
  /** The Project, if there is one. */
  readonly found: LoadedProject | undefined;
  /** The remotes, if several evaluations share them. */
  readonly fetching?: Fetching;
  /** A renderer that the caller closes, because it traces further fields afterwards. It must have the `find` of `fetching`. */
  readonly renderer?: Renderer;
  /** Set if nobody reads the places of the findings. */
  readonly isUntraced?: true;
  /** The verified claims of the CI job's OIDC id tokens. */
  readonly tokens: Pick<Change, 'oidc'>;
  /** An audit evaluates these objects of a cluster, instead of files from the command line. */
  readonly running?: ReadSources;
  /** The objects of that cluster that rules see as `data.inventory`. */
  readonly inventory?: EnvironmentRules['inventory'];
}

/** An evaluation with the rules that made it, and the files that were not evaluated. */
export interface EvaluatedCheck {
  readonly evaluation: Evaluation;
  readonly prepared: PreparedRules;
  readonly skipped: SkippedCounts;
  /** One line about the folder that was searched, if one was. */
  readonly origin: string | undefined;
  /** The texts that the findings point to. */
  readonly sources: readonly Source[];
  /** The evaluated objects. */
  readonly documents: readonly Document[];
  /** The files of the `applied/v1` statements that the promotion rests on. */
  readonly evidence: readonly Uint8Array[];
}

/** One check: its settings, its environment, and how its policy bundles are opened. */
interface Check {
  readonly settings: CheckSettings;
  readonly environment: Environment | undefined;
  readonly bundles: BundleSettings;
  readonly io: Io;
  readonly renderer: Renderer;
  readonly fetching: Fetching;
}

/**
 * Reads the objects, loads the rules, and puts the objects into their namespace. Then gathers the facts (attestations of images, id tokens,
 * statements of people) and evaluates. With `--against`, findings that existed before become warnings.
 */
export async function evaluateCheck(
  environment: Environment | undefined,
  settings: CheckSettings,
  io: Io,
): Promise<EvaluatedCheck> {
  const { installation, reader, args, found } = settings;
  const fetching = settings.fetching ?? openFetching({ args, io, found, isSigned: isSigned(settings) });
  const renderer =
    settings.renderer ??
    rendererFor({ installation, reader, find: fetching.find, mayCache: mayCache(settings) }, io);
  try {
    return await evaluateWith({ renderer, fetching }, environment, settings, io);
  } finally {
    if (settings.renderer === undefined) await renderer.close();
  }
}

async function evaluateWith(
  tools: Pick<Check, 'renderer' | 'fetching'>,
  environment: Environment | undefined,
  settings: CheckSettings,
  io: Io,
): Promise<EvaluatedCheck> {
  const { args, found, key, reader, tokens } = settings;
  await refuseIdleFlags(args, io, { found, environment: environment?.name });
  refuseAgainst(args, environment);
  const limit = blockingSeverity(args, found?.project, environment); // findings below this severity only warn
  const needsStatements = usesStatements(args, found?.project, environment);
  const check: Check = { settings, environment, bundles: bundleSettings(args, io, found), io, ...tools };

  const read = await readObjects(check);
  const prepared = await loadRules(check, read);
  const { policies } = prepared.rules;
  const how = { reader, isSigned: isSigned(settings) };
  if (!how.isSigned) for (const text of unevaluatedFiles(read.inputs, policies)) hostOf(io).note(text);
  // Adds the non-Kubernetes files that the loaded rules evaluate: typed ones such as Dockerfiles, and any others for Conftest rules.
  const objects = await placeObjects(check, withOthers(withTypedFiles(read, policies, how), policies, how));
  if (how.isSigned) nameForRecord(objects.documents, args.positionals);
  const origin = describeSearch(objects, args, io);
  const claims = await claimsFor(objects.documents, check, io);
  const { warn, note } = hostOf(io);
  const missing = settings.running === undefined ? missingFiles(objects.all, policies) : [];
  for (const text of [...objects.inputs.warnings, ...prepared.warnings, ...missing]) warn(text);
  for (const text of [...prepared.notes, ...(claims?.notes ?? [])]) note(text);
  if (settings.isApproved !== true) noteDeletes(objects.deletes, io);
  if (!isSigned(settings) && settings.running === undefined)
    warnUnrecordable(objects.documents, environment, io);
  const people = needsStatements
    ? await (await import('./people.ts')).gatherCheckStatements({ args, io, found, environment, key, tokens })
    : undefined;
  const { process, evidence } = await processOf(check, objects.documents);
  const facts = { ...tokens, ...people?.change, process };
  const trust = await trustDigestFor(found?.project, { claims, ...tokens, people });

  const rules = {
    ...{ ...prepared.rules, ...objects.rules },
    ...(limit === undefined ? {} : { failOn: limit }),
    ...(settings.inventory && { inventory: settings.inventory }),
  };
  const now = await evaluate(check, objects, {
    rules: { ...rules, ...people?.rules },
    facts: { ...facts, ...(claims && { claims: claims.claims }), ...trust },
  });
  const evaluation = await withoutEarlier(check, objects, { now, rules, facts });
  people?.announce(evaluation);
  const { inputs, all, documents } = objects;
  const { sources } = inputs;
  // `withPlaces` traces each finding in a rendered object to the line of its template.
  const whole = withParts(evaluation.decision, objects);
  const traced = settings.isUntraced ? whole : await withPlaces(whole, { sources, documents: all });
  const real = how.isSigned
    ? traced
    : withoutRenderedValues(traced, { sources, documents: all }, inputs.unchecked ?? []);
  const decision = withUnusedTests(withSpareDefaults(real, sources), { sources, documents: all });
  const skipped = skippedOf(inputs, all);
  return { evaluation: { ...evaluation, decision }, prepared, skipped, origin, sources, documents, evidence };
}

/** The facts about a promotion. A check without a record asks nobody, and only warns of the process. */
async function processOf(
  { settings: { key, found, args, stated }, environment, io }: Check,
  documents: readonly Document[],
): Promise<Pick<GatheredPromotion, 'process' | 'evidence'>> {
  if (key === undefined) return { process: { isUnsigned: true }, evidence: [] };
  if (found === undefined || environment?.promotion === undefined) return { process: {}, evidence: [] };
  const target = {
    environment: environment.name,
    application: stated?.application,
    rule: environment.promotion,
    time: io.now(),
  };
  return (await import('./promotion.ts')).promotionOfCheck(documents, target, { found, args, io });
}

/** `all` has the objects as read, `documents` the same in their namespace, and `unread` the errors of unreadable files. */
interface Objects extends CheckedObjects, EvaluatedObjects {}

/** Whether somebody signs these objects. Then each of them must be complete, and none may be missing. */
const isSigned = ({ key, isApproved }: CheckSettings): boolean => key !== undefined || isApproved === true;

/** Cached policies and renderings never decide what is signed. */
const mayCache = (settings: CheckSettings): boolean => !isSigned(settings) && !settings.args.has('no-cache');

/** Reads and renders the paths. If the set is signed, unreadable files and renderings that differ each time are errors. */
async function readObjects({
  settings,
  environment,
  io,
  renderer,
  fetching,
}: Check): Promise<EvaluatedObjects> {
  const { args, installation, reader, found, running } = settings;
  const isExcluded = isExcludedBy(args, found, io);
  const how = {
    installation,
    reader,
    environment,
    mayLack: !isSigned(settings), // whether a chart that cannot be rendered may be left out
    namesObjects: true, // `--namespace` also applies to plain manifests
    isExcluded,
    // The user's own rules may be for files other than Kubernetes objects.
    isForAny: args.has('policy') || (found?.project.policies ?? []).length > 0,
    folder: '.',
    renderer,
    fetching,
  } as const;
  const inputs = running ?? (await withProgress(io, 'reading', () => readInputs(args, io, how)));
  if (isSigned(settings)) await refuseUnstable(inputs);
  const { documents, unread } = await withProgress(io, 'reading manifests', (onProgress) =>
    objectsBesideDockerfiles(inputs, reader, onProgress),
  );
  const [first] = unread;
  if (isSigned(settings) && first !== undefined) throw first;
  return { inputs, all: documents, unread };
}

/** Puts the objects into their namespace and opens the schema. */
async function placeObjects({ settings, environment, io }: Check, read: EvaluatedObjects): Promise<Objects> {
  const { args, reader, found } = settings;
  const options = {
    reader,
    documents: read.all,
    deleted: read.inputs.deleted,
    environment,
    project: found?.project,
  };
  return { ...read, ...(await prepareObjects(args, io, { ...options, isSigned: isSigned(settings) })) };
}

/** Compiles the packs and policies. Signed releases among them are remembered, so that older ones are refused from now on. */
async function loadRules(
  { settings, environment, bundles, io }: Check,
  { all }: EvaluatedObjects,
): Promise<PreparedRules> {
  const { args, installation, reader, found } = settings;
  const cache = mayCache(settings) ? userCache(io, installation) : undefined;
  const request = {
    ...(found === undefined ? {} : { project: found.project }),
    ...(environment === undefined ? {} : { environment }),
    ...(cache === undefined ? {} : { cache }),
    ...policiesFromFlags(args, reader, all),
    // Only the check of the whole folder gets the newest version of the default pack. All others keep version 1, for compatibility.
    takesNewest: args.positionals.length === 0 && !args.has('from') && settings.running === undefined,
    bundles,
  };
  const prepared = await withProgress(io, 'compiling policies', () => prepare(request, installation, reader));
  if (prepared.releases.length > 0)
    (await import('../../project/bundles/memory.ts')).rememberUsed(prepared.releases, bundles, hostOf(io));
  return prepared;
}

/** Runs the rules as if each object were created. Then adds findings for renderings that differ each time and for unreadable files. */
async function evaluate(
  check: Check,
  { inputs, documents, deletes, unread }: Objects,
  { rules, facts }: { readonly rules: EnvironmentRules; readonly facts: Partial<Change> },
): Promise<Evaluation> {
  const {
    settings: { running, key },
    io,
  } = check;
  const change = {
    phase: running === undefined ? 'check' : 'audit',
    operation: 'CREATE',
    documents,
    ...(deletes && { deletes }),
    ...(inputs.unchecked && { unchecked: inputs.unchecked }),
    // Findings of an audit have no locations: a line number in the response of an API server helps nobody.
    sources: running === undefined ? inputs.sources : [],
    ...facts,
  } as const;
  if (key !== undefined) refuseTooManyRules(codesOf(rules));
  const evaluated = await withProgress(io, 'checking objects', (onProgress) =>
    openEvaluator(rules).review(versioned(change, rules, check), {
      time: io.now(),
      id: uuidv7(io.now()),
      ...(onProgress === undefined ? {} : { onProgress }),
    }),
  );
  const whole = await withRenderFindings(evaluated, inputs);
  return { ...whole, decision: withUnread(whole.decision, unread) };
}

/** Gives a change the version of its set. An approver states it. A check that signs a record or counts approvals follows the approvers. */
function versioned(change: Change, rules: EnvironmentRules, { settings, environment, io }: Check): Change {
  const { isApproved, version2, stated = {}, running, key } = settings;
  if (version2 !== undefined) {
    const deletes = withRemovals(change.deletes, version2.removals);
    return { ...change, heading: version2.heading, ...(deletes && { deletes }) };
  }
  if (isApproved || running !== undefined || (key ?? environment?.approvals) === undefined) return change;
  return withSetVersion(change, rules, {
    stated,
    isRequired: environment?.implicitDeletes === 'deny',
    time: io.now(),
  });
}

/** With `--against`, findings that were there before become warnings. */
async function withoutEarlier(
  { settings, environment, bundles, io }: Check,
  { inputs, documents, placed }: Objects,
  {
    now,
    rules,
    facts,
  }: { readonly now: Evaluation; readonly rules: EnvironmentRules; readonly facts: Partial<Change> },
): Promise<Evaluation> {
  if (!settings.args.has('against')) return now;
  const { evaluateSince } = await import('../inputs/since.ts');
  return evaluateSince(now, environment, {
    setting: settings,
    mayCache: mayCache(settings),
    rules,
    isExcluded: isExcludedBy(settings.args, settings.found, io),
    documents,
    sources: inputs.sources,
    placed,
    facts,
    io,
    claimsFor: (then) => claimsFor(then, { environment, bundles }, io),
  });
}

/** Titles and remedies by rule code, for reports. */
export function titlesOf(prepared: PreparedRules): ReadonlyMap<string, { title: string; remedy?: string }> {
  const rules = prepared.rules.policies.flatMap((policy) => policy.rules);
  return new Map(
    rules.map((rule) => [
      rule.code,
      { title: rule.title, ...(rule.remedy === undefined ? {} : { remedy: rule.remedy }) },
    ]),
  );
}
