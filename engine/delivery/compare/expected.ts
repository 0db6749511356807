// SPDX-License-Identifier: Apache-2.0
// Adds Kubernetes' defaults to approved objects, because the API server adds them before the webhook sees an object. This runs when a
// change bundle is loaded, so that an admission has only the comparison left to do.
import { at, type Fields, isRecord, textAt, textsAt } from '../../../base/json/fields.ts';
import { exactText, parseExact } from '../../record/canonical.ts';
import { defaultedByKubernetes } from '../../toolchain/defaulting.ts';
import { type Definition, definitionOf } from './custom.ts';
import { kindNameOf } from './free.ts';
import { builtInShape, type Shape } from './shape.ts';
import { servedVersionOf } from './versions.ts';

/** An approved object that is ready for `compareContent`. */
export interface ExpectedObject {
  /** That of `stated`. A packed object (packed.ts) gives it without unpacking. */
  readonly apiVersion?: string | undefined;
  /** The object as it was approved. Empty if it cannot be read. */
  readonly stated: Fields;
  /** The object with Kubernetes' defaults. A custom kind has none yet. Absent if the object cannot be read. */
  readonly defaulted?: Fields | undefined;
  /** The CustomResourceDefinition of a custom kind, if it is in the same set as the object. */
  readonly definition?: Definition | undefined;
  /** For a CronJob: the Job that its template gives, without a name. */
  readonly job?: ExpectedObject | undefined;
  /** The minor version of the cluster, if it is known. */
  readonly minor?: number | undefined;
}

export interface ExpectOptions {
  /** The folder of the built programs, one of which is Kubernetes' own defaulting code. */
  readonly toolchain: string;
  /** The version of the cluster, such as `1.34` or `v1.34.2-eks-1`. */
  readonly kubernetes?: string | undefined;
}

/**
 * Applies Kubernetes' own defaulting to objects in normal form. Pass all objects of a set together, so that its custom kinds find their
 * definitions. An object that cannot be read differs from everything.
 * Rejects with {EngineError} TOOLCHAIN_FAILED | TOOLCHAIN_DIGEST
 */
export async function expectObjects(
  objects: readonly Uint8Array[],
  { toolchain, kubernetes }: ExpectOptions,
): Promise<readonly ExpectedObject[]> {
  const minor = /^v?1\.(\d+)/.exec(kubernetes ?? '')?.[1];
  const all = objects.map(statedOf);
  const definitions = new Map<string, Definition>();
  for (const stated of all) {
    const isDefinition = kindNameOf(stated) === 'apiextensions.k8s.io/CustomResourceDefinition';
    const definition = isDefinition ? definitionOf(stated) : undefined;
    if (definition !== undefined) definitions.set(`${definition.group}/${definition.kind}`, definition);
  }
  const expected: ExpectedObject[] = [];
  for (const stated of all) {
    const defaulted = await defaultedOf(stated, toolchain);
    const definition = definitions.get(kindNameOf(stated));
    expected.push({
      apiVersion: textAt(stated, 'apiVersion'),
      stated,
      ...(defaulted && { defaulted }),
      ...(definition && { definition }),
      ...(kindNameOf(stated) === 'batch/CronJob' && { job: await jobOf(stated, { toolchain, kubernetes }) }),
      ...(minor === undefined ? {} : { minor: Number(minor) }),
    });
  }
  return expected;
}

/** The template in a CronJob gets no defaults of a Job, so it is defaulted once more as a Job. */
async function jobOf(cronJob: Fields, options: ExpectOptions): Promise<ExpectedObject> {
  const template = at(cronJob, 'spec', 'jobTemplate');
  const [labels, annotations] = ['labels', 'annotations'].map((key) => at(template, 'metadata', key) ?? {});
  const job = {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { labels, annotations },
    spec: at(template, 'spec') ?? {},
  };
  const [expected = { stated: {} }] = await expectObjects([Buffer.from(exactText(job))], options);
  return expected;
}

function statedOf(json: Uint8Array): Fields {
  try {
    const value = parseExact(json);
    if (!isRecord(value)) return {};
    return kindNameOf(value) === 'Secret' ? secretOf(value) : value;
  } catch {
    return {};
  }
}

/** Stands for any value of a Secret. It is valid base64. */
const ANY_VALUE = 'AA==';

/** The API server merges `stringData` into `data`. The deliverer removes `sops` when it decrypts. */
function secretOf(secret: Fields): Fields {
  const { data: _data, stringData: _stringData, sops: _sops, ...rest } = secret;
  const keys = ['data', 'stringData'].flatMap((name) =>
    isRecord(secret[name]) ? Object.keys(secret[name]) : textsAt(secret, name),
  );
  return { ...rest, data: Object.fromEntries(keys.map((key) => [key, ANY_VALUE])) };
}

/** An object with the defaults of its built-in kind. A custom kind stays as it is. Undefined if Kubernetes cannot read the object. */
export async function defaultedOf(stated: Fields, toolchain: string): Promise<Fields | undefined> {
  const [named, kind] = [textAt(stated, 'apiVersion'), textAt(stated, 'kind')];
  if (named === undefined || kind === undefined) return undefined;
  const apiVersion = servedVersionOf(named);
  const shape = builtInShape(apiVersion, kind);
  if (shape === undefined) return stated;
  const json = await defaultedByKubernetes(toolchain, Buffer.from(exactText({ ...stated, apiVersion })));
  const defaulted = json && withUnknown(parseExact(json), stated, shape);
  return isRecord(defaulted) ? defaulted : undefined;
}

/**
 * Puts back the stated fields that defaulting dropped because the built-in types lack them (`unknownAfter`). An older or a newer cluster
 * may have them. `shape` gives the type at each path, and `below('')` the type of a list's elements.
 */
function withUnknown(defaulted: unknown, stated: unknown, shape: Shape): unknown {
  if (shape.unknownAfter !== undefined) return stated;
  if (Array.isArray(defaulted) && Array.isArray(stated))
    return defaulted.map((item, index) => withUnknown(item, stated[index], shape.below('')));
  if (!isRecord(defaulted) || !isRecord(stated)) return defaulted;
  const entries = Object.keys({ ...defaulted, ...stated })
    // The default of a time is the time of the request, which the program does not know.
    .filter((key) => shape.below(key).type !== 'time' || at(stated, key) !== undefined)
    .map((key) => [key, withUnknown(at(defaulted, key), at(stated, key), shape.below(key))]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}
