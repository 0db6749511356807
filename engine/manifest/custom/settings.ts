// SPDX-License-Identifier: Apache-2.0
// Recognises the settings of pods under the names that charts give them, and writes each as Kubernetes does. The rules then decide.
import { fieldOf, isObject, type JsonObject, type JsonValue, textField } from '../document.ts';
import { imageFieldsOf } from './image_fields.ts';
import type { Key } from './node.ts';

/** A part of a pod spec or of a container, or the name of a role that is bound. */
export type Setting =
  | { readonly pod: JsonObject }
  | { readonly container: JsonObject }
  | { readonly role: string };

/** A setting, and the keys from its field to the value that decides. */
type Found = readonly [setting: Setting, ...inside: readonly Key[]];

/** One field of the values. `name` is that of the thing which has the field, such as a container or a volume. */
interface Field {
  readonly key: string;
  readonly value: JsonValue;
  readonly name: string;
}

const isOn = (value: JsonValue): boolean => value === true || fieldOf(value, 'enabled') === true;
const when = (holds: boolean, setting: Setting): readonly Found[] => (holds ? [[setting]] : []);
const secured = ({ key, value }: Field): JsonObject => ({ securityContext: { [key]: value } });

const READERS: readonly (readonly [key: RegExp, read: (field: Field) => readonly Found[]])[] = [
  [
    /^(?:privileged|allowPrivilegeEscalation|runAsNonRoot|readOnlyRootFilesystem)$/,
    (field) => when(typeof field.value === 'boolean', { container: secured(field) }),
  ],
  [/^runAsUser$/, (field) => when(field.value === 0, { container: secured(field) })],
  [/^procMount$/, (field) => when(field.value === 'Unmasked', { container: secured(field) })],
  [/^capabilities$/, capabilities],
  [
    /^(?:seccompProfile|appArmorProfile)$/,
    (field) => when(textField(field.value, 'type') !== undefined, { pod: secured(field) }),
  ],
  [/^(?:seLinuxOptions|windowsOptions)$/, (field) => when(isObject(field.value), { pod: secured(field) })],
  [
    /^sysctls$/,
    (field) => when(Array.isArray(field.value) && field.value.every(isObject), { pod: secured(field) }),
  ],
  [
    /^(?:hostNetwork|hostPID|hostIPC|shareProcessNamespace)$/,
    ({ key, value }) => when(isOn(value), { pod: { [key]: true } }),
  ],
  [/^useHostNetwork$/, ({ value }) => when(isOn(value), { pod: { hostNetwork: true } })],
  [/^priorityClassName$/, ({ key, value }) => when(typeof value === 'string', { pod: { [key]: value } })],
  [/^(?:h|useH)ostPorts?$/, hostPort],
  [/^hostPath$/, hostPath],
  [/^(?:flexVolume|gitRepo)$/, volumeDriver],
  [/^(?:e|extraE)nv(?:s|Vars)?$/, variables],
  [/^clusterAdmin(?:Role)?$/, ({ value }) => when(isOn(value), { role: 'cluster-admin' })],
  [/^(?:r|clusterR|existingClusterR)ole(?:Name|Ref)?$/, role],
];

/** The settings that one field of a chart's values states. */
export const settingsIn = (field: Field): readonly Found[] =>
  READERS.find(([key]) => key.test(field.key))?.[1](field) ?? [];

/** Some charts have a list of added capabilities for each of their containers, instead of `add`. */
function capabilities({ value }: Field): readonly Found[] {
  const isAdded = (key: string, list: JsonValue): boolean =>
    Array.isArray(list) && (key === 'add' || (key !== 'drop' && list.includes('SYS_ADMIN')));
  return Object.entries(isObject(value) ? value : {})
    .filter(([key, list]) => isAdded(key, list))
    .map(([key, add]) => [{ container: { securityContext: { capabilities: { add } } } }, key]);
}

/** With a switch, the chart chooses the numbers of the ports. */
function hostPort({ value }: Field): readonly Found[] {
  const port = typeof value === 'number' ? value : isOn(value) ? '(chosen by the chart)' : 0;
  return when(port !== 0, { container: { ports: [{ hostPort: port }] } });
}

function hostPath({ value, name }: Field): readonly Found[] {
  const path = typeof value === 'string' ? value : (textField(value, 'path') ?? '');
  const isUsed = path !== '' && fieldOf(value, 'enabled') !== false;
  return when(isUsed, { pod: { volumes: [{ name, hostPath: { path } }] } });
}

function volumeDriver({ key, value, name }: Field): readonly Found[] {
  const isVolume = textField(value, key === 'gitRepo' ? 'repository' : 'driver') !== undefined;
  return when(isVolume, { pod: { volumes: [{ name, [key]: {} }] } });
}

/** Variables are a list as in Kubernetes, or a map from their names to texts or to `{value}`. */
function variables({ value }: Field): readonly Found[] {
  return Object.entries(typeof value === 'object' ? (value ?? {}) : {}).flatMap(([key, item]) => {
    const text = typeof item === 'string' ? item : textField(item, 'value');
    const env = [{ name: textField(item, 'name') ?? key, value: text ?? '' }];
    return text === undefined ? [] : [[{ container: { env } }, key] as const];
  });
}

function role({ value }: Field): readonly Found[] {
  const name = typeof value === 'string' ? value : textField(value, 'name');
  return when(name === 'cluster-admin', { role: 'cluster-admin' });
}

/**
 * The images with the tag `latest` that an object names, also by their tag alone.
 * @param isListed whether `input.images` has the images that the object names in full
 */
export function latestImagesIn(object: JsonObject, isListed: boolean): readonly Found[] {
  const named = imageFieldsOf(object, []);
  const image = fieldOf(object, 'image');
  if (named.length === 0 && fieldOf(image, 'tag') === 'latest' && !textField(image, 'digest'))
    return [[{ container: { image: ':latest' } }, 'image', 'tag']];
  return named
    .filter(({ reference }) => !isListed && reference.tag === 'latest' && reference.digest === undefined)
    .map(({ at, ref }) => [{ container: { image: ref } }, ...at]);
}
