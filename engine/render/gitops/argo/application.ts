// SPDX-License-Identifier: Apache-2.0
// Translates an Argo CD Application into the renderings (Helm, Kustomize or plain files) that give the objects which Argo CD would apply.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Source } from '../../../manifest/index.ts';
import { KUSTOMIZATIONS } from '../../recognise.ts';
import { valuesToSearch } from '../../unfetched.ts';
import type { GitOpsContext, Plan } from '../context.ts';
import { ignoredFieldWarnings } from '../ignored_fields.ts';
import { uncheckedBy } from '../run.ts';
import type { SpecNode, UnsupportedFields } from '../spec.ts';
import { STAND_IN } from '../unknown.ts';
import { directoryPlan } from './directory.ts';
import { allOf, eachOf, type Outcomes } from './each.ts';
import type { BuildEnvironment } from './environment.ts';
import { chartPlan, valuesWithoutChart } from './helm.ts';
import { editOf } from './kustomize.ts';
import { createdNamespace } from './namespace.ts';
import { type ApplicationName, isBesideArgo, overridden } from './override.ts';
import { checkedRepository, foreignAt, isFile, type Repository, stated } from './repository.ts';
import { isKustomizePlugin, mayLoadOutside } from './settings.ts';
import { type ApplicationSources, openSources } from './sources.ts';

/** A check that signs nothing renders with a stand-in for the commit. */
const UNKNOWN_COMMIT: BuildEnvironment = Object.fromEntries(
  ['', '_SHORT', '_SHORT_8'].map((suffix) => [`ARGOCD_APP_REVISION${suffix}`, STAND_IN]),
);
const IGNORED = ['project', 'info', 'revisionHistoryLimit'];
const HYDRATED: UnsupportedFields = {
  sourceHydrator: [
    'makes Argo CD apply the manifests that it wrote to another branch',
    'check out that branch, and check its folder: countersign check FOLDER',
  ],
};
const OPERATION: UnsupportedFields = Object.fromEntries(
  ['source', 'sources', 'manifests'].map((key) => [
    key,
    ['is applied once, instead of "spec.source"', 'remove "operation", and sync the source in "spec"'],
  ]),
);

/**
 * Plans the rendering of an Application as Argo CD would do it: one plan for each source, in order, and first one for a Namespace that Argo
 * CD creates with labels or annotations. A source that only provides values files has no plan. A source that cannot be planned has a
 * refusal instead, and does not block the others.
 * @throws {EngineError} RENDER_SOURCE for a field that concerns all sources
 */
export function argoApplication(application: SpecNode, context: GitOpsContext): Outcomes<Plan> {
  const spec = application.at('spec');
  spec.allowOnly(['source', 'sources', 'destination', 'syncPolicy', 'ignoreDifferences'], IGNORED, HYDRATED);
  application.at('operation').at('sync').refuseFields(OPERATION);
  const several = spec.at('sources').list();
  const sources = several.length > 0 ? several : [spec.at('source')];
  const [name, namespace] = ['name', 'namespace'].map((key) => application.at('metadata').at(key));
  const own: ApplicationName = { name: name?.requiredText() ?? '', namespace: namespace?.text() };
  const mayLack = context.search?.mayLack === true;
  const settings: ApplicationSettings = {
    application: own,
    namespace: stated(spec.at('destination').at('namespace')) ?? 'default',
    sources: openSources(sources, context),
    environment: {
      // For an Application outside Argo CD's default namespaces, this name depends on where Argo CD is installed.
      ...(isBesideArgo(own) ? { ARGOCD_APP_NAME: own.name } : {}),
      ...(mayLack && UNKNOWN_COMMIT),
      ARGOCD_APP_NAMESPACE: spec.at('destination').at('namespace').text() ?? '',
      ARGOCD_APP_PROJECT_NAME: spec.at('project').text() ?? 'default',
    },
  };
  const kept = ignoreDifferencesWarnings(spec, mayLack);
  const { results, refusals } = eachOf(sources, (source) =>
    mayLack && runsKustomize(source.at('plugin'), context)
      ? [pluginPlan(source, settings)]
      : sourcePlan(source, settings),
  );
  const warnings = [...kept, ...settings.sources.warnings()];
  const unchecked = settings.sources.unfetched().map((error) => ({
    ...uncheckedBy(error, `Application ${own.name}`),
    reason: `${error.message}, so the files of the work tree were checked instead`,
  }));
  const destination = stated(spec.at('destination').at('namespace'));
  const sent = results.map((plan) => (destination === undefined ? plan : sentTo(destination, plan)));
  const plans = [...createdNamespace(spec, settings.application), ...sent].map((plan, index) =>
    index === 0
      ? {
          ...plan,
          warnings: [...(plan.warnings ?? []), ...warnings],
          ...(unchecked.length > 0 && { unchecked }),
        }
      : plan,
  );
  return { results: plans, refusals };
}

const sentTo = (destination: string, plan: Plan): Plan =>
  plan.kind === 'files'
    ? { ...plan, sources: plan.sources.map((file) => ({ ...file, destination })) }
    : { ...plan, destination };

/**
 * Warnings about fields that keep their value in the cluster when Argo CD syncs, which needs the option RespectIgnoreDifferences. Only
 * `replicas` and `caBundle` get a warning. Any other field is refused, because its applied value cannot be checked. A check that signs
 * nothing (`mayLack`) only warns: the objects are still created as they are rendered.
 */
function ignoreDifferencesWarnings(spec: SpecNode, mayLack: boolean): readonly string[] {
  const options = spec.at('syncPolicy').at('syncOptions').texts();
  if (!options.includes('RespectIgnoreDifferences=true')) return [];
  const outcomes = eachOf(spec.at('ignoreDifferences').list(), (rule) => [
    ...ignoredFieldWarnings(rule.at('jsonPointers')),
    ...ignoredFieldWarnings(rule.at('jqPathExpressions')),
    ...rule.at('managedFieldsManagers').list().map(refuseManager),
  ]);
  return mayLack && outcomes.refusals.length > 0
    ? [
        'the fields in "ignoreDifferences" keep their values from the cluster, which Countersign does not know',
      ]
    : allOf(outcomes);
}

const refuseManager = (manager: SpecNode): never =>
  manager.refuse(
    `keeps every field that ${JSON.stringify(manager.requiredText())} sets in the cluster, and Countersign cannot know these fields`,
    'list the fields under "jsonPointers" instead',
  );

/**
 * The settings that all sources of an Application share. `namespace` is the destination of its objects, and `environment` has
 * variables such as `$ARGOCD_APP_NAME`.
 */
interface ApplicationSettings {
  readonly application: ApplicationName;
  readonly namespace: string;
  readonly sources: ApplicationSources;
  readonly environment: BuildEnvironment;
}

const PLUGIN: UnsupportedFields = {
  plugin: [
    "runs a program in Argo CD's repository server, which Countersign does not do",
    'run the plugin in the pipeline and check its output: countersign check -',
  ],
};

const runsKustomize = (plugin: SpecNode, context: GitOpsContext): boolean =>
  plugin.keys().join() === 'name' && isKustomizePlugin(plugin.at('name').requiredText(), context);

/** Plans a source whose plugin only runs Kustomize. The plugin gets neither Argo CD's build options nor the versions of the cluster. */
function pluginPlan(source: SpecNode, { sources, application }: ApplicationSettings): Plan {
  const { repository, path } = sources.open(source);
  const merged = overridden(source, path, application, repository);
  merged.allowOnly(['path', 'plugin'], ['repoURL', 'targetRevision', 'name', 'ref']);
  if (JSON.stringify(merged.at('plugin').value) !== JSON.stringify(source.at('plugin').value))
    source.refuseFields(PLUGIN);
  return { kind: 'kustomize', source: { path, root: repository.root, ...foreignAt(path, repository) } };
}

/** The values that an Application has for charts that are not fetched, as streams for rules to search. */
export function unfetchedValues(application: SpecNode, context: GitOpsContext): readonly Source[] {
  const spec = application.at('spec');
  const several = spec.at('sources').list();
  const all = several.length > 0 ? several : [spec.at('source')];
  const { open, refs } = openSources(all, context);
  const scope = { path: '', isPacked: true, refs, environment: {} };
  return eachOf(all, (source) => {
    if (eachOf([source], (one) => [open(one)]).refusals[0]?.code !== 'RENDER_REMOTE') return [];
    const steps = valuesWithoutChart(source.at('helm'), scope, checkedRepository(context));
    const name = application.at('metadata').at('name').requiredText();
    const namespace = spec.at('destination').at('namespace').text();
    return valuesToSearch({ name, namespace, steps, at: source.location() }, context.yaml);
  }).results;
}

/** Plans one source as a Kustomize build, plain files or a chart. Empty for a source that only provides values files to others. */
function sourcePlan(source: SpecNode, settings: ApplicationSettings): readonly Plan[] {
  const [ref, folder, chart] = ['ref', 'path', 'chart'].map((key) => stated(source.at(key)));
  if (ref !== undefined && folder === undefined && chart === undefined) return [];
  // Nothing is fetched for a source that cannot be rendered anyway.
  source.refuseFields(PLUGIN);
  const { repository, path } = settings.sources.open(source);
  // Argo CD merges the `.argocd-source*.yaml` files of that folder into the source.
  const merged = overridden(source, path, settings.application, repository);
  merged.allowOnly(
    ['path', 'chart', 'ref', 'helm', 'kustomize', 'directory'],
    ['repoURL', 'targetRevision', 'tagPrefix', 'name'],
    PLUGIN,
  );
  const environment = { ...settings.environment, ...environmentOf(source) };
  const type = typeOf(merged, path);
  if (type === 'kustomize') return [kustomizePlan(merged.at('kustomize'), path, environment, repository)];
  if (type === 'directory') return [directoryPlan(merged.at('directory'), path, repository)];
  const { namespace, application, sources } = settings;
  const scope = { path, isPacked: isFile(path), refs: sources.refs, environment };
  return [chartPlan(merged.at('helm'), { ...scope, namespace, release: application.name }, repository)];
}

function kustomizePlan(
  kustomize: SpecNode,
  path: string,
  environment: BuildEnvironment,
  repository: Repository,
): Plan {
  const edit = editOf(kustomize, path, environment);
  const changedBy = { fields: kustomize, folder: path };
  return {
    kind: 'kustomize',
    source: {
      ...{ path, root: repository.root, edit, changedBy, cluster: repository.cluster },
      ...foreignAt(path, repository),
      ...(mayLoadOutside(repository.objects) && { isUnrestricted: true }),
    },
  };
}

const environmentOf = (source: SpecNode): BuildEnvironment => ({
  ARGOCD_APP_SOURCE_PATH: source.at('path').text() ?? '',
  ARGOCD_APP_SOURCE_REPO_URL: source.at('repoURL').text() ?? '',
  ARGOCD_APP_SOURCE_TARGET_REVISION: source.at('targetRevision').text() ?? '',
});

const TYPES = ['helm', 'kustomize', 'directory'] as const;

/** The tool that renders a source: the one that the source has settings for. Without settings, the content of the folder decides. */
function typeOf(source: SpecNode, path: string): (typeof TYPES)[number] {
  const [chosen, other] = TYPES.filter((type) => source.at(type).isPresent);
  if (other !== undefined)
    return source
      .at(other)
      .refuse(
        `cannot be combined with ${JSON.stringify(chosen)}`,
        'Argo CD uses only one of them: remove the other',
      );
  if (chosen !== undefined) return chosen;
  // Argo CD prefers a kustomization to a chart in the same folder.
  if (KUSTOMIZATIONS.some((name) => existsSync(join(path, name)))) return 'kustomize';
  return isFile(path) || existsSync(join(path, 'Chart.yaml')) ? 'helm' : 'directory';
}
