// SPDX-License-Identifier: Apache-2.0
// Collects the values of a Flux HelmRelease in Flux's order, and notes those that only the cluster knows.
import { orUndefined } from '../../../base/error.ts';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import type { Location } from '../../error.ts';
import { type Document, type JsonValue, parsePointerOrNone } from '../../manifest/index.ts';
import type { ValueStep } from '../program.ts';
import type { GitOpsContext } from './context.ts';
import { referencedData } from './data.ts';
import type { SpecNode } from './spec.ts';
import { isHarmless, STAND_IN, standInFor, textsIn } from './unknown.ts';

export interface ReleaseValues {
  readonly steps: readonly ValueStep[];
  /** The sources of values that only the cluster knows. `reason` is set if such a value is not harmless. */
  readonly unknown: readonly { readonly at: SpecNode; readonly name: string; readonly reason?: string }[];
}

/**
 * The values of a release; later ones override earlier ones. First come those of ConfigMaps and Secrets, then the inline values, and last
 * the references with a `targetPath`.
 * @see https://fluxcd.io/flux/components/helm/helmreleases/#values-references
 */
export function valuesOf(
  spec: SpecNode,
  namespace: string | undefined,
  context: GitOpsContext,
): ReleaseValues {
  const references = spec.at('valuesFrom').list();
  const from = (isForPath: boolean): readonly ReleaseValues[] =>
    references
      .filter((reference) => ((reference.at('targetPath').text() ?? '') !== '') === isForPath)
      .map((reference) => valuesFrom(reference, namespace, context));
  const all = [...from(false), inlineValues(spec.at('values')), ...from(true)];
  return { steps: all.flatMap(({ steps }) => steps), unknown: all.flatMap(({ unknown }) => unknown) };
}

const NONE: ReleaseValues = { steps: [], unknown: [] };

function inlineValues(own: SpecNode): ReleaseValues {
  if (!own.isPresent) return NONE;
  const [name, text] = ['spec.values', JSON.stringify(own.object())];
  return {
    steps: [{ kind: 'yaml', name, text, locate: (keys) => own.locationBelow(keys), slot: own.slot() }],
    unknown: standInsIn(own.value ?? null, own, name),
  };
}

/** The values that a Kustomization has set from unknown variables. */
const standInsIn = (values: JsonValue, at: SpecNode, name: string): ReleaseValues['unknown'] =>
  [...textsIn(values)]
    .filter(({ text }) => text.includes(STAND_IN))
    .map(({ keys }) => unknownAt(keys, at, name));

const unknownAt = (
  keys: readonly string[],
  at: SpecNode,
  name: string,
): ReleaseValues['unknown'][number] => ({
  at,
  name,
  ...(!isHarmless(keys) && {
    reason: `only the cluster has the value ${JSON.stringify(keys.filter(Boolean).join('.'))}`,
  }),
});

/** Reads one entry of `valuesFrom`: a whole values file, or one value for `targetPath`. */
function valuesFrom(
  reference: SpecNode,
  namespace: string | undefined,
  context: GitOpsContext,
): ReleaseValues {
  reference.allowOnly(['kind', 'name', 'valuesKey', 'targetPath', 'optional', 'literal']);
  const key = reference.at('valuesKey').text() ?? 'values.yaml';
  const target = reference.at('targetPath').text() ?? '';
  const known = referencedData(reference, namespace, context);
  if (known === undefined) return NONE;
  const { name, data, hidden } = known;
  const isHidden = hidden?.includes(key) !== false;
  if (isHidden && target === '')
    return {
      steps: [],
      unknown: [{ at: reference, name, reason: `only the cluster has the values in ${name}` }],
    };
  const keys = target.replaceAll(/\[\d+\]/g, '').split(/(?<!\\)\./);
  const value = isHidden ? standInFor(keys) : data[key];
  if (value === undefined && Object.hasOwn(data, key))
    return reference.refuse(`has no valid text under ${JSON.stringify(key)}`, 'save the values as UTF-8');
  if (value === undefined)
    return reference.at('optional').flag() ? NONE : reference.refuse(`has no key ${JSON.stringify(key)}`);
  const steps = [
    { ...stepOf(reference, name, target, value), ...(target === '' && slotIn(known.document, key)) },
  ];
  if (!isHidden && !value.includes(STAND_IN)) return { steps, unknown: [] };
  if (target !== '') return { steps, unknown: [unknownAt(keys, reference, name)] };
  // Helm reports values that cannot be read.
  const parsed = orUndefined(() => context.yaml.read(Buffer.from(value), name)) ?? [];
  return { steps, unknown: parsed.flatMap(({ json }) => standInsIn(parseJsonBytes(json), reference, name)) };
}

/** The values of a Secret are encoded or encrypted, so only those of a ConfigMap have a place to edit. */
const slotIn = (document: Document | undefined, key: string): Pick<ValueStep, 'slot' | 'isReferred'> =>
  document?.id?.kind === 'ConfigMap'
    ? {
        isReferred: true,
        slot: {
          file: document.file,
          line: document.line,
          keys: [...parsePointerOrNone(document.pointer), 'data', key],
        },
      }
    : {};

/** A values file (`yaml`), or one value as `--set` or `--set-string` takes it. */
function stepOf(reference: SpecNode, name: string, target: string, value: string): ValueStep {
  const locate = (): Location => reference.location();
  if (target === '') return { kind: 'yaml', name, text: value, locate };
  if (reference.at('literal').flag())
    return { kind: 'string', name, text: `${target}=${value.replaceAll(/[\\,[\]{}]/g, '\\$&')}`, locate };
  const isQuoted = ["'", '"'].some((quote) => value.startsWith(quote) && value.endsWith(quote));
  return isQuoted
    ? { kind: 'string', name, text: `${target}=${value.replaceAll(/^['"]+|['"]+$/g, '')}`, locate }
    : { kind: 'set', name, text: `${target}=${value}`, locate };
}
