// SPDX-License-Identifier: Apache-2.0
// Finds fragments: single settings of pods, in the values of a release and in the `podSpecPatch` of a Workflow. A chart or a controller
// supplies the rest of the pod, so rules evaluate what a fragment states, and never what it lacks.
import { pointerOf } from '../../../base/json/pointer.ts';
import { EngineError } from '../../error.ts';
import { type Document, fieldOf, type JsonValue, textField } from '../document.ts';
import { workloadOf } from '../image.ts';
import { groupOf, podFieldNamesOf } from './field_names.ts';
import { type Node, nodesOf, objectPathOf } from './node.ts';
import { readPodPatch } from './pod_patch.ts';
import { type ReleaseValues, releaseValuesOf } from './release.ts';
import { latestImagesIn, type Setting, settingsIn } from './settings.ts';

/** A setting. `path` is the JSON pointer of the value or text that states it, followed by the mark and a number that makes it unique. */
type Fragment = Setting & { readonly name: string; readonly path: string };

/** No JSON pointer contains this text. */
const MARK = '/~/';

/** Rules add the names of Kubernetes to the path of a fragment. This function returns the pointer of the value that is really there. */
export const withoutFragment = (path: string): string => path.split(MARK, 1).join('');

/** The limit for the total length of all paths. */
const MAX_PATHS = 4 * 1024 * 1024;
/** Keys of policies about pods, and of maps with free text. */
const NO_SETTINGS =
  /^(?:psp|scc|podSecurityPolic(?:y|ies)|securityContextConstraints|nodeSelector|matchLabels)$/i;
/** Keys that say what an object is, and not whose it is. */
const NO_NAME = /securityContexts?$|^(?:pod|container|spec|ports|\d*)$/i;
/** The fields that rules read in a pod spec, or in the settings that search.ts has found. */
const OF_POD =
  /^(.*?)\/(?:host[A-Z]\w*|shareProcessNamespace|priorityClassName|securityContext\/\w+|volumes\/\d+\/\w+)$/;

type Searched = Pick<Document, 'id' | 'value' | 'isReadAsBefore' | 'isReadWithoutFragments'>;

/** The fragments of an object, without the settings that `workloadOf` finds too. @throws {EngineError} INPUT_TOO_LARGE */
export function fragmentsOf(document: Searched): readonly Fragment[] {
  if (document.isReadWithoutFragments === true) return [];
  const [releases, patches] = [releaseValuesOf(document), patchesOf(document)];
  if (releases.length + patches.length === 0) return [];
  const isKnown = knownIn(document);
  const fragments: Fragment[] = [];
  let length = 0;
  const add = (fragment: Fragment): void => {
    length += fragment.path.length + fragment.name.length;
    if (length > MAX_PATHS)
      throw new EngineError('INPUT_TOO_LARGE', 'the object has too many settings to search');
    if (!isKnown(fragment))
      fragments.push({ ...fragment, path: `${fragment.path}${MARK}${fragments.length}` });
  };
  // An empty fragment tells the rules that a patch was read.
  for (const { at } of patches) add({ pod: {}, name: '', path: pointerOf(at) });
  for (const place of [...releases, ...patches])
    for (const fragment of search(place, document.id?.name ?? '')) add(fragment);
  return isForSystem(document.value) ? fragments.filter((one) => !setsPriority(one)) : fragments;
}

function patchesOf({ id, value }: Searched): readonly ReleaseValues[] {
  if (groupOf(id?.apiVersion) !== 'argoproj.io') return [];
  return nodesOf(value, () => false).flatMap((node) => {
    const text = textField(node.value, 'podSpecPatch');
    const values = text === undefined ? undefined : readPodPatch(text);
    return values === undefined ? [] : [{ at: objectPathOf(node, 'podSpecPatch').at, values, isText: true }];
  });
}

function* search({ at, values, isText }: ReleaseValues, release: string): Generator<Fragment> {
  const start = pointerOf(at);
  const unused = new Set<unknown>();
  for (const node of nodesOf(values, (key) => NO_SETTINGS.test(key))) {
    if (isUnused(node) || unused.has(node.parent) || unused.has(node.parent?.parent)) {
      unused.add(node);
      continue;
    }
    const name = nameOf(node) ?? release;
    const found = Object.entries(node.value).flatMap(([key, value]) =>
      settingsIn({ key, value, name }).map(([setting, ...inside]) => [setting, key, ...inside] as const),
    );
    for (const [setting, ...inside] of [...found, ...latestImagesIn(node.value, !isText)])
      yield { ...setting, name, path: isText ? start : start + objectPathOf(node, ...inside).path };
  }
}

/** Whether a part of the values is switched off, or is an object of a kind that only talks about pods. */
const isUnused = ({ value, depth }: Node): boolean =>
  (depth > 0 && fieldOf(value, 'enabled') === false) ||
  podFieldNamesOf(groupOf(textField(value, 'apiVersion'))) === undefined;

function nameOf(node: Node): string | undefined {
  let step: Node['parent'] = node;
  for (let left = 4; step !== undefined && left > 0; left--, step = step.parent) {
    const name = textField(step.value, 'name') ?? (NO_NAME.test(String(step.key)) ? undefined : step.key);
    if (name !== undefined) return String(name);
  }
  return undefined;
}

/** Returns a test whether rules already see a setting as a part of a whole container, or of a pod. */
function knownIn(document: Searched): (fragment: Fragment) => boolean {
  const { containers = [], pods = [], settings = [] } = workloadOf(document).embedded ?? {};
  const pathsOf = (places: readonly { readonly path: string }[]): ReadonlySet<string> =>
    new Set(places.map(({ path }) => path));
  const [loose, specs, around] = [pathsOf(containers), pathsOf(pods), pathsOf([...pods, ...settings])];
  return (fragment) => {
    const [, owner = ''] = /^(.*)\/(?:securityContext|ports|env)\//.exec(fragment.path) ?? [];
    const isWhole = loose.has(owner) || specs.has(owner.replace(/\/\w*[cC]ontainers\/\d+$/, ''));
    return isWhole || ('pod' in fragment && around.has(OF_POD.exec(fragment.path)?.[1] ?? ''));
  };
}

/** Whether a release installs into kube-system, whose pods may have the highest priority. */
function isForSystem(release: JsonValue): boolean {
  const spec = fieldOf(release, 'spec');
  return (
    (textField(spec, 'targetNamespace') ?? textField(fieldOf(spec, 'destination'), 'namespace')) ===
    'kube-system'
  );
}

const setsPriority = (fragment: Fragment): boolean =>
  'pod' in fragment && 'priorityClassName' in fragment.pod;
