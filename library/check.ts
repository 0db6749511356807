// SPDX-License-Identifier: Apache-2.0
// Implements the library's `check`: reads the manifests, compiles the policies of the environment, gathers attestations and approvals, and
// evaluates. The steps are those of the command `check`, but nothing is signed or recorded.
import { type Environment, environmentNamed, type Project } from '../engine/config/project.ts';
import { withUnread } from '../engine/evaluate/decide/unread.ts';
import { type EnvironmentRules, openEvaluator } from '../engine/evaluate/index.ts';
import { withSetVersion } from '../engine/evaluate/set_version.ts';
import type { Change, Decision } from '../engine/index.ts';
import type { Document } from '../engine/manifest/index.ts';
import { withUnstable } from '../engine/render/stable.ts';
import { isDefinition, readCustomKinds } from '../engine/schema/index.ts';
import { openYamlReader, type YamlReader } from '../engine/toolchain/yaml.ts';
import { acceptedIn } from '../project/accepted.ts';
import type { BundleSettings } from '../project/bundles/settings.ts';
import { withSpareDefaults } from '../project/discover/defaults.ts';
import { withOthers } from '../project/discover/documents.ts';
import { withoutExcludedTemplates } from '../project/discover/excluded_templates.ts';
import { placed } from '../project/discover/namespace.ts';
import { withParts } from '../project/discover/parts.ts';
import { readAll } from '../project/discover/paths.ts';
import { withReading } from '../project/discover/reading.ts';
import { withoutRenderedValues } from '../project/discover/rendered_values.ts';
import { schemaOf } from '../project/discover/schema.ts';
import type { ReadSources } from '../project/discover/sources.ts';
import { withUnusedTests } from '../project/discover/test_hooks.ts';
import { withPlaces } from '../project/discover/trace_findings.ts';
import { missingFiles, objectsBesideDockerfiles, withTypedFiles } from '../project/discover/typed_files.ts';
import type { Host, Notifier } from '../project/host.ts';
import { findInstallation } from '../project/installation.ts';
import { type PreparedRules, prepare } from '../project/policies/prepare.ts';
import { findProject, type LoadedProject, renderingCache, userCache } from '../project/project.ts';
import { UsageError } from '../project/usage.ts';
import { uuidv7 } from '../project/uuid.ts';
import { libraryHost } from './host.ts';
import { manifestReadOptions, manifestSources } from './manifests.ts';
import type { CheckOptions } from './options.ts';
import { policyBundleSettings, statedPolicies } from './policies.ts';

/** The inputs that all steps of one check share. `found` is the Project (`countersign.yaml`), if the caller named one. */
interface CheckContext {
  readonly options: CheckOptions;
  readonly found: LoadedProject | undefined;
  readonly environment: Environment | undefined;
  readonly bundles: BundleSettings;
  readonly host: Host & Notifier;
  readonly reader: YamlReader;
}

export async function runCheck(options: CheckOptions): Promise<Decision> {
  const reader = openYamlReader(findInstallation().toolchain);
  const host = libraryHost(options);
  const found = options.project === undefined ? undefined : findProject(options.project, reader);
  const environment = environmentOf(options.environment, found?.project);
  const bundles = policyBundleSettings(options, { found, environment: environment?.name, host });
  const context: CheckContext = { options, found, environment, bundles, host, reader };
  const given = manifestSources(options.manifests);
  // `withReading` opens and closes the renderer of charts and overlays. With `mayLack`, a part that cannot be read does not stop the rest.
  return withReading(
    {
      ...manifestReadOptions(options, { ...context, mayLack: true }),
      cache: renderingCache(context.host, findInstallation()),
    },
    async ({ looking, reading }) =>
      evaluate(
        withoutExcludedTemplates(await readAll(given, looking, reading), { ...looking, isSigned: false }),
        context,
      ),
  );
}

/** Evaluates the manifests that were read. Then adds source positions, and turns the environment's accepted findings into warnings. */
async function evaluate(inputs: ReadSources, context: CheckContext): Promise<Decision> {
  const { options, found, environment, host, reader } = context;
  const { documents: own, unread } = objectsBesideDockerfiles(inputs, reader);
  const prepared = await prepareRules(context, own);
  const { policies } = prepared.rules;
  const how = { reader, isSigned: false };
  // The rules decide which other files count: typed ones such as Dockerfiles, and for Conftest rules any file without Kubernetes objects.
  const read = withOthers(withTypedFiles({ inputs, all: own, unread }, policies, how), policies, how);
  const { all } = read;
  const { sources, warnings, unstable, unchecked = [] } = read.inputs;
  for (const text of [...warnings, ...prepared.warnings, ...missingFiles(all, policies)]) host.warn(text);
  for (const text of prepared.notes) host.note(text);
  const customKinds = all.some(isDefinition) ? readCustomKinds(all) : undefined;
  const scopes = { customKinds, stated: found?.project.customKinds };
  const { namespace } = options;
  // Give a namespace to namespaced objects that name none. `scopes` says which custom kinds are namespaced.
  const documents = placed(all, { namespace, environment, isSigned: false, scopes });
  const rules = {
    ...prepared.rules,
    schema: schemaOf(environment, customKinds === undefined ? {} : { customKinds }).schema,
    ...(environment?.failOn === undefined ? {} : { failOn: environment.failOn }),
    ...(await standingOf(context)),
  };
  const facts = await factsOf(documents, context);
  const change = {
    phase: 'check',
    operation: 'CREATE',
    documents,
    sources,
    unchecked,
    process: { isUnsigned: true },
    ...facts,
  } as const;
  const time = host.now();
  const isRequired = environment?.implicitDeletes === 'deny';
  const chosen =
    environment?.approvals === undefined
      ? change
      : withSetVersion(change, rules, { stated: {}, isRequired, time });
  const evaluated = openEvaluator(rules).review(chosen, { time, id: uuidv7(time) });
  // Add findings for objects that differ in each rendering (`unstable`), and an error for each part that could not be read.
  const decision = withUnread(withUnstable(evaluated, unstable).decision, read.unread);
  const objects = { sources, documents: all };
  const traced = await withPlaces(withParts(decision, read), objects);
  const complete = withUnusedTests(
    withSpareDefaults(withoutRenderedValues(traced, objects, unchecked), sources),
    objects,
  );
  if (found === undefined || environment === undefined) return complete;
  const accepted = acceptedIn({ decision: complete, documents, sources }, environment, {
    found,
    reader,
    io: host,
  });
  return accepted?.decision ?? complete;
}

/** Loads and compiles the policies. Records the versions of the policy bundles that were used, so that a later rollback is noticed. */
async function prepareRules(
  { options, found, environment, bundles, host, reader }: CheckContext,
  documents: readonly Document[],
): Promise<PreparedRules> {
  const installation = findInstallation();
  const cache = userCache(host, installation);
  const request = {
    ...(found === undefined ? {} : { project: found.project }),
    ...(environment === undefined ? {} : { environment }),
    ...(cache === undefined ? {} : { cache }),
    ...statedPolicies(options, reader),
    documents,
    bundles,
  };
  const prepared = await prepare(request, installation, reader);
  if (prepared.releases.length > 0)
    (await import('../project/bundles/memory.ts')).rememberUsed(prepared.releases, bundles, host);
  return prepared;
}

/**
 * Chooses the environment to evaluate for.
 * @throws {EngineError} ENVIRONMENT_UNKNOWN
 * @throws {UsageError} if the choice is ambiguous
 */
function environmentOf(name: string | undefined, project: Project | undefined): Environment | undefined {
  if (project === undefined) {
    if (name === undefined) return undefined;
    throw new UsageError('an environment needs a Project', 'name its file as project');
  }
  if (name !== undefined) return environmentNamed(project, name);
  const [only, more] = project.environments;
  if (more === undefined) return only;
  const known = project.environments.map((one) => one.name).join(', ');
  throw new UsageError('the Project has several environments', `name one as environment: ${known}`);
}

/** Whether signed statements of people, such as approvals and waivers, count in this environment. */
const usesSignedStatements = ({ found, environment }: CheckContext): boolean =>
  environment !== undefined &&
  (found?.project.statements !== undefined || environment.approvals !== undefined);

/**
 * Loads the signed approvals and waivers in force (`standing`). `folders` is empty because the library reads only the Project's own folder
 * of them. `withoutRecord` drops break-glass statements (emergency overrides), which count only for recorded decisions.
 */
async function standingOf(context: CheckContext): Promise<Pick<EnvironmentRules, 'standing'>> {
  const { found, environment, host } = context;
  if (found === undefined || environment === undefined || !usesSignedStatements(context)) return {};
  const { gatherFor, withoutRecord } = await import('../project/people/standing.ts');
  const { standing, notes } = await gatherFor({ found, environment, folders: [], now: host.now() });
  for (const text of notes) host.note(text);
  return { standing: withoutRecord(standing) };
}

/**
 * Gathers what the rules need beside the objects: `claims` from the verified attestations of the images, `asked` (the requester and
 * authors, who may not approve), and the digest of the trust settings. `tokens` is empty because the library takes no OIDC id tokens.
 */
async function factsOf(documents: readonly Document[], context: CheckContext): Promise<Partial<Change>> {
  const { found, environment, bundles, host, options } = context;
  if (found === undefined || environment === undefined) return {};
  const { name, attestations, approvals } = environment;
  const fetched =
    attestations === undefined
      ? undefined
      : await (await import('../project/attestations/claims.ts')).fetchClaims(
          documents,
          { name, attestations },
          bundles,
        );
  for (const text of fetched?.notes ?? []) host.note(text);
  const { authors = [], requester } = options;
  const who = { authors, tokens: [], ...(requester === undefined ? {} : { requester }) };
  const usesTrust = fetched !== undefined || usesSignedStatements(context);
  return {
    ...(fetched === undefined ? {} : { claims: fetched.claims }),
    ...(approvals === undefined
      ? {}
      : { asked: (await import('../project/people/standing.ts')).identifyRequester(found, who) }),
    ...(usesTrust
      ? {
          trustDigest: (await import('../engine/config/trust.ts')).trustDigest(
            found.project,
            fetched?.trustedRoot,
          ),
        }
      : {}),
  };
}
