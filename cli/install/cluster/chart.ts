// SPDX-License-Identifier: Apache-2.0
// Renders the chart that ships with Countersign, with the values that follow from the flags, the Project and the cluster.
import { isUtf8 } from 'node:buffer';
import { join } from 'node:path';
import { messageOf } from '../../../base/error.ts';
import { isRecord } from '../../../base/json/fields.ts';
import type { Environment, Project } from '../../../engine/config/project.ts';
import { readDocuments } from '../../../engine/manifest/index.ts';
import { openRenderer, type ValueStep } from '../../../engine/render/index.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import { type Resource, resourcesOf } from '../../../kube/resources.ts';
import { findInstallation } from '../../../project/installation.ts';
import { UsageError } from '../../exit.ts';
import type { ProjectFiles } from '../files.ts';
import { NAME, type Run } from '../place.ts';
import type { Survey } from '../survey/result.ts';
import type { Settings } from './settings.ts';

/** The Secret with the secret of sessions and the password of the database. */
export const OWN_SECRET = `${NAME}-install`;

const VALUES_HINT =
  '--postgres sets postgres.url, --ui-url sets ui.url, and --set KEY=VALUE any other value; --reset-values forgets earlier ones';

export interface ChartInputs {
  readonly namespace: string;
  readonly settings: Settings;
  readonly files: ProjectFiles;
  readonly project: Project;
  /** Whether `OWN_SECRET` has a secret for sessions. */
  readonly hasSessions: boolean;
  /** Values that only the cluster can tell. */
  readonly found: object;
}

/** Rejects with {UsageError} if the chart refuses the values | {EngineError} RENDER_* */
export async function renderChart(
  inputs: ChartInputs,
  { io, reader, cluster }: Pick<Run, 'io' | 'reader' | 'cluster'>,
): Promise<{ readonly text: string; readonly objects: readonly object[] }> {
  const { namespace, settings, found } = inputs;
  const { root, toolchain } = findInstallation();
  const path = join(root, 'deploy', 'helm', 'countersign');
  const step = (values: object): ValueStep => ({
    kind: 'yaml',
    name: 'the flags of install',
    text: asciiJson(values),
  });
  const defaults = {
    warnOnly: false,
    ui: {
      enabled: true,
      ...(inputs.hasSessions && { sessionSecret: { name: OWN_SECRET, key: 'sessions' } }),
    },
  };
  const values = [
    step({ ...defaults, ...found }),
    ...settings.values,
    step({ ...valuesOf(inputs), cluster }),
  ];
  const renderer = openRenderer({ toolchain, yaml: reader, now: io.now() });
  try {
    const { source } = await renderer.chart({ path, root: path, job: { release: NAME, namespace, values } });
    const objects = readDocuments([source], reader).flatMap(({ value }) => (isRecord(value) ? [value] : []));
    return { text: Buffer.from(source.bytes).toString(), objects };
  } catch (error) {
    const [, reason] = /^execution error at \(.*?\): (.*)/.exec(messageOf(error)) ?? [];
    throw reason === undefined
      ? error
      : new UsageError(`the chart refuses these settings: ${reason}`, VALUES_HINT);
  } finally {
    await renderer.close();
  }
}

/** YAML reads some characters outside ASCII as line breaks, and has no escapes for surrogates. */
const asciiJson = (value: object): string =>
  JSON.stringify(value).replace(
    /[^ -~]/gu,
    (one) => `\\U${(one.codePointAt(0) ?? 0).toString(16).padStart(8, '0')}`,
  );

/** What the chart reads of an environment. It cannot resolve teams and minimums itself. */
function outlineOf(environment: Environment): object {
  const { name, cluster, namespaces, namespaceSelector, namespacesFrom, require } = environment;
  return { name, cluster, namespaces, namespaceSelector, namespacesFrom, require };
}

function valuesOf({ settings, files, project }: ChartInputs): object {
  const { image, url, uiUrl, replicas, postgres = project.ledger?.url, hasPassword } = settings;
  const [, repository, tag = '', digest = ''] = /^(.+?)(?::([\w.-]+))?(?:@(.*))?$/.exec(image) ?? [];
  if (tag === '' && digest === '')
    throw new UsageError(
      `--image ${JSON.stringify(image)} has neither a tag nor a digest`,
      'for example registry.example/countersign:0.2.0',
    );
  return {
    image: { repository, tag, digest },
    replicas,
    keysInSecret: true,
    project: files.text,
    files: Object.fromEntries([...files.files].map(([name, bytes]) => [name, textOf(name, bytes)])),
    environments: project.teamFiles && project.environments.map(outlineOf),
    revision: files.revision,
    hosts: url && [new URL(url).hostname],
    ui: uiUrl && { url: uiUrl },
    postgres: postgres && {
      url: postgres,
      ...(hasPassword && { passwordSecret: { name: OWN_SECRET, key: 'postgres' } }),
    },
  };
}

function textOf(name: string, bytes: Uint8Array): string {
  if (isUtf8(bytes)) return Buffer.from(bytes).toString();
  throw new UsageError(
    `the Project names ${JSON.stringify(name)}, and the chart takes only text files`,
    'push it with countersign policy push, and name it as oci://…',
  );
}

/** The rights that the server needs for this Project in this cluster: reading back, the owners under `derived`, and the inventory. */
export async function rightsOf(
  api: ClusterApi,
  project: Project,
  { namespaces, custom }: Survey,
  own: string,
): Promise<object> {
  const ruleOf = ({ group, resource }: Resource): object => ({ apiGroups: [group], resources: [resource] });
  const rulesFor = async (
    kinds: readonly { readonly group?: string | undefined; readonly kind: string }[],
  ): Promise<readonly object[]> => {
    const served = kinds.map(async ({ group = '', kind }) =>
      (await resourcesOf(api, group)).filter((one) => one.kind === kind && !one.resource.includes('/')),
    );
    return (await Promise.all(served)).flat().map(ruleOf);
  };
  const owners = [
    ...new Set(project.derived?.flatMap(({ owner }) => (owner?.includes('.') ? owner : []))),
  ].map((name) => {
    const [group, kind = ''] = name.split('/');
    return { group, kind };
  });
  return {
    readBack: { namespaces: namespaces.filter((name) => name !== own), resources: custom.map(ruleOf) },
    owners: { resources: await rulesFor(owners) },
    inventory: {
      resources: await rulesFor(
        (project.inventory?.kinds ?? []).map(({ apiVersion, kind }) => ({
          group: apiVersion.replace(/\/?[^/]*$/, ''),
          kind,
        })),
      ),
    },
  };
}
