// SPDX-License-Identifier: Apache-2.0
// Turns the `values` and `set` of a release into the steps that Helm gets, each with its place in the user's files.
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { isObject, type JsonValue } from '../../manifest/index.ts';
import { YamlError, type YamlReader } from '../../toolchain/yaml.ts';
import { openRootedReader } from '../folder.ts';
import { STAND_IN } from '../gitops/unknown.ts';
import type { ValueStep } from '../program.ts';
import { decodeValuesFile } from '../text.ts';
import { addressIn, fetchedAt } from './address.ts';
import {
  filesOf,
  type HelmfileContext,
  isAddress,
  isOptional,
  missingFile,
  pathOf,
  readPassage,
} from './context.ts';
import { type Entry, field, jsonOf, listAt, placeBelow, readEntry, scalarsOf, textAt } from './entry.ts';
import { keysOf } from './environment.ts';
import { type Gap, gapsBelow, gapsIn, markersIn, PIPE, SECRET_MARKER, secretsGap } from './gaps.ts';
import { placesIn } from './lines.ts';
import { type Release, releaseScope } from './releases.ts';
import { isTemplateFile, runIfTemplate } from './templates.ts';

interface Steps {
  readonly steps: readonly ValueStep[];
  readonly gaps: readonly Gap[];
}

const joined = (all: readonly Steps[]): Steps => ({
  steps: all.flatMap(({ steps }) => steps),
  gaps: all.flatMap(({ gaps }) => gaps),
});

/** The values of a release, in Helm's order. @throws {EngineError} RENDER_* | INPUT_* @throws {GapError} */
export async function valuesOf(release: Release, context: HelmfileContext): Promise<Steps> {
  const { entry, state } = release;
  const secrets = secretsOf(release, context);
  const sets = [...listAt(entry, 'setTemplate'), ...listAt(entry, 'set')];
  const isOfFile = (item: Entry): boolean =>
    textAt(item, 'value') === undefined && textAt(item, 'file') !== undefined;
  return joined([
    await yamlSteps([...listAt(entry, 'valuesTemplate'), ...listAt(entry, 'values')], release, context),
    ...secrets,
    ...sets.filter((item) => !isOfFile(item)).map((item) => setStep('set', item, context)),
    ...listAt(entry, 'setString').map((item) => setStep('string', item, context)),
    ...sets.filter(isOfFile).map((item) => fileStep(item, state.folder)),
  ]);
}

/** The YAML of a list whose items are maps and files. */
export const yamlSteps = async (
  items: readonly Entry[],
  release: Release,
  context: HelmfileContext,
): Promise<Steps> => joined(await Promise.all(items.map((item) => yamlStep(item, release, context))));

async function yamlStep(item: Entry, release: Release, context: HelmfileContext): Promise<Steps> {
  if (item.text === undefined) {
    const [name, text] = [item.at().file, JSON.stringify(jsonOf(item) ?? {})];
    const step: ValueStep = {
      kind: 'yaml',
      name,
      text,
      locate: (keys) => placeBelow(item, keys),
      slot: { ...item.at(), keys: [] },
    };
    return { steps: [step], gaps: gapsBelow(item, context.markers) };
  }
  if (isAddress(item.text)) return remoteStep(item, context);
  const files = filesOf(item, release.state.folder, context);
  if (files.length === 0)
    return { steps: [], gaps: mayBeMissing(item, release, context) ? [] : [missingFile(item, context)] };
  const steps = files.map(async (file): Promise<Steps> => {
    const passage = readPassage(file, item, context);
    const { text, uses } = await runIfTemplate(passage, releaseScope(release), context);
    const toPlace = placesIn(passage, text);
    const gaps = [
      ...uses.map(({ gap }) => gap),
      ...text
        .split('\n')
        .flatMap((line, index) =>
          /^\s*#/.test(line) ? [] : gapsIn(line, () => toPlace(index + 1, 1), context.markers),
        ),
    ];
    if (text === passage.text && gaps.length === 0)
      return { steps: [{ kind: 'yaml', name: file, text }], gaps };
    const entry = readEntry(text, toPlace, context.yaml);
    return { steps: [{ kind: 'yaml', name: file, text, locate: (keys) => placeBelow(entry, keys) }], gaps };
  });
  return joined(await Promise.all(steps));
}

function mayBeMissing(item: Entry, { entry, state }: Release, context: HelmfileContext): boolean {
  const handler = textAt(entry, 'missingFileHandler') ?? textAt(state.spec, 'missingFileHandler');
  return isOptional(handler, pathOf(item, state.folder), context);
}

/** The `secrets` of a release. SOPS leaves the keys of a file readable, so a chart that requires them can get markers. */
function secretsOf(release: Release, context: HelmfileContext): readonly Steps[] {
  return listAt(release.entry, 'secrets').flatMap((item): readonly Steps[] => {
    const { text = '' } = item;
    const gap = secretsGap(item.at());
    if (text === '' || isAddress(text) || markersIn(text).length > 0) return [{ steps: [], gaps: [gap] }];
    const files = filesOf(item, release.state.folder, context);
    if (files.length === 0) {
      const reason = `${gap.reason}: the repository lacks ${JSON.stringify(text)}`;
      return mayBeMissing(item, release, context) ? [] : [{ steps: [], gaps: [{ ...gap, reason }] }];
    }
    const steps = files.flatMap((file): readonly ValueStep[] => {
      const keys = keysOf(file, item, context);
      return keys ? [{ kind: 'yaml', name: file, text: JSON.stringify(masked(keys)), locate: item.at }] : [];
    });
    return [{ steps, gaps: [gap] }];
  });
}

/** Values with a marker for each encrypted one. A list with such a value is unknown as a whole. */
function masked(entry: Entry): JsonValue {
  if (entry.fields !== undefined)
    return Object.fromEntries([...entry.fields].map(([key, one]) => [key, masked(one)]));
  return scalarsOf(entry).some(({ scalar }) => scalar.text?.startsWith('ENC['))
    ? SECRET_MARKER
    : jsonOf(entry);
}

/** A fetched template is not run, because it could read the files of the repository. */
function remoteStep(item: Entry, context: HelmfileContext): Steps {
  if (isTemplateFile(item.text?.split('?')[0] ?? ''))
    return {
      steps: [],
      gaps: [{ reason: 'a template of its values is remote', remedy: PIPE, location: item.at() }],
    };
  const { path, root, foreign } = fetchedAt(addressIn(item), item, context);
  const name = foreign?.name ?? '';
  const reader = openRootedReader(root);
  if (reader.kindOf(path) !== 'file') return { steps: [], gaps: [missingFile(item, context)] };
  const text = decodeValuesFile(name, reader.file(path));
  return {
    steps: [{ kind: 'yaml', name, text, locate: item.at }],
    gaps: gapsIn(text, item.at, context.markers),
  };
}

const escaped = (text: string): string => text.replaceAll(/[{},]/g, '\\$&');

function setStep(kind: 'set' | 'string', item: Entry, { markers }: HelmfileContext): Steps {
  const list = listAt(item, 'values').map(({ text = '' }) => escaped(text));
  const value = escaped(textAt(item, 'value') ?? '') || (list.length > 0 ? `{${list.join(',')}}` : '');
  const text = `${escaped(textAt(item, 'name') ?? '')}=${value}`;
  const steps = value === '' ? [] : [{ kind, name: item.at().file, text, locate: item.at }];
  return { steps, gaps: gapsBelow(item, markers) };
}

function fileStep(item: Entry, folder: string): Steps {
  const text = `${escaped(textAt(item, 'name') ?? '')}=${escaped(pathOf(field(item, 'file') ?? item, folder))}`;
  return { steps: [{ kind: 'file', name: item.at().file, text, locate: item.at }], gaps: [] };
}

/** The documents of a step, as Helm reads them. Undefined if Kubernetes' reader refuses what Helm may accept. */
export function documentsOf(
  { name, text }: Pick<ValueStep, 'name' | 'text'>,
  yaml: YamlReader,
): readonly JsonValue[] | undefined {
  try {
    return yaml.read(Buffer.from(text), name).map(({ json }): JsonValue => parseJsonBytes(json));
  } catch (error) {
    if (error instanceof YamlError) return undefined;
    throw error;
  }
}

/** The key of a credential. Without a value, the chart would use its default password, which is never deployed. */
const CREDENTIAL_KEY = /(?:password|token|api_?key|^pat)$/i;

/**
 * The steps without their unknown values, since a marker in an object would cause false findings. A credential gets a stand-in, unless
 * the objects are printed or signed.
 */
export function withoutMarkers(
  steps: readonly ValueStep[],
  { yaml, mayLack }: HelmfileContext,
): readonly ValueStep[] {
  const isKnown = (value: JsonValue): boolean => typeof value !== 'string' || markersIn(value).length === 0;
  const known = (value: JsonValue): JsonValue => {
    if (Array.isArray(value)) return value.filter(isKnown).map(known);
    if (!isObject(value)) return value;
    return Object.fromEntries(
      Object.entries(value).flatMap(([key, one]) =>
        isKnown(one) ? [[key, known(one)]] : mayLack && CREDENTIAL_KEY.test(key) ? [[key, STAND_IN]] : [],
      ),
    );
  };
  return steps.flatMap((step) => {
    if (isKnown(step.text)) return [step];
    if (step.kind !== 'yaml') return [];
    const [value] = (step.locate && documentsOf(step, yaml)) ?? [];
    return [value === undefined ? step : { ...step, text: JSON.stringify(known(value)) }];
  });
}
