// SPDX-License-Identifier: Apache-2.0
// The flags of an installation in a cluster. They are kept in a ConfigMap there, so that a later run needs only the flags that change.
import { orUndefined } from '../../../base/error.ts';
import { at, textAt } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { npmYaml } from '../../../engine/manifest/npm_yaml.ts';
import type { ValueStep } from '../../../engine/render/index.ts';
import { readSource } from '../../../project/files/read.ts';
import type { Args } from '../../args.ts';
import { UsageError } from '../../exit.ts';
import { positiveInteger } from '../../records/query.ts';
import { NAME } from '../place.ts';

export interface Settings {
  readonly image: string;
  readonly url?: string | undefined;
  /** Whether a proxy at `url` has a certificate of its own. */
  readonly isBehindProxy?: boolean | undefined;
  readonly uiUrl?: string | undefined;
  readonly replicas?: number | undefined;
  /** Without its password. */
  readonly postgres?: string | undefined;
  /** Whether the Secret of `install` has the password of the database. */
  readonly hasPassword?: boolean | undefined;
  readonly values: readonly ValueStep[];
}

/** The content of the ConfigMap. */
export interface Installed {
  readonly settings: Settings;
  /** The paths of the applied objects, for pruning. Absent if the manifests were printed, and another tool applies them. */
  readonly objects?: readonly string[];
}

const MEMORY = `${NAME}-install`;
export const memoryPath = (namespace: string): string =>
  `/api/v1/namespaces/${namespace}/configmaps/${MEMORY}`;

export const memoryObject = (namespace: string, installed: Installed): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { namespace, name: MEMORY, labels: { 'app.kubernetes.io/name': NAME } },
  data: { installed: JSON.stringify(installed) },
});

export function readInstalled(configMap: unknown): Installed | undefined {
  const text = textAt(configMap, 'data', 'installed');
  return text === undefined ? undefined : parseJson(text);
}

/** The values of the chart that `install` always sets. */
const OWN_VALUES = [
  'name',
  'project',
  'files',
  'environments',
  'revision',
  'signedProject',
  'keysInSecret',
  'cluster',
];
const MOST_REPLICAS = 32;
/** Removes the setting of an earlier run. */
const NONE = 'none';

/** The earlier settings with the flags of this run, and the password in `--postgres`. @throws {UsageError} */
export function settingsOf(
  args: Args,
  earlier: Settings | undefined,
): { readonly settings: Settings; readonly password: string | undefined } {
  const image = args.text('image') ?? earlier?.image;
  if (image === undefined)
    throw new UsageError(
      'the image of the server is missing',
      'name it with --image; deploy/build-image.sh builds one. For a cluster on this machine, --local needs none',
    );
  const address = (flag: string, before: string | undefined): string | undefined =>
    args.text(flag) === NONE ? undefined : args.has(flag) ? originOf(args, flag) : before;
  const { url: postgres = earlier?.postgres, password } = databaseOf(args.text('postgres'));
  const added = valueSteps(args);
  const kept = (args.has('reset-values') ? [] : (earlier?.values ?? [])).filter(
    ({ name }) => !added.some((one) => one.name === name),
  );
  const settings = {
    image,
    url: address('url', earlier?.url),
    isBehindProxy: args.has('url') ? args.has('behind-proxy') : earlier?.isBehindProxy,
    uiUrl: address('ui-url', earlier?.uiUrl),
    replicas: positiveInteger(args, 'replicas', MOST_REPLICAS) ?? earlier?.replicas,
    postgres,
    hasPassword: password !== undefined || earlier?.hasPassword,
    values: [...kept, ...added],
  };
  return { settings, password };
}

function originOf(args: Args, flag: string): string {
  const url = URL.parse(args.text(flag) ?? '');
  if (url?.protocol === 'https:' && url.href === `${url.origin}/`) return url.origin;
  // The text itself is not shown: it may hold a password.
  throw new UsageError(
    `--${flag} must be an https address without a path`,
    'for example https://countersign.example.com',
  );
}

/** Takes the password out of the address. An address with several hosts is no valid URL, so the text is matched. */
function databaseOf(text: string | undefined): { readonly url?: string; readonly password?: string } {
  if (text === undefined) return {};
  const [, start, password, rest] = /^(postgres(?:ql)?:\/\/[^:/@]*):([^/]*)(@.*)$/.exec(text) ?? [];
  if (password === undefined) return { url: text };
  return { url: `${start}${rest}`, password: orUndefined(() => decodeURIComponent(password)) ?? password };
}

function valueSteps(args: Args): readonly ValueStep[] {
  const files = args
    .list('values')
    .map((name) => ({ kind: 'yaml', name, text: Buffer.from(readSource(name).bytes).toString() }) as const);
  const lines = args.list('set').map((text) => ({ kind: 'set', name: `--set ${text}`, text }) as const);
  const own = OWN_VALUES.find(
    (key) =>
      files.some(
        ({ text }) =>
          at(
            orUndefined(() => npmYaml().parse(text)),
            key,
          ) !== undefined,
      ) || lines.some(({ text }) => new RegExp(`(?:^|,)${key}[.=]`).test(text)),
  );
  if (own === undefined) return [...files, ...lines];
  throw new UsageError(
    `install sets the value ${JSON.stringify(own)} of the chart itself`,
    'leave it out, or install with Helm as deploy/README.md shows',
  );
}
