// SPDX-License-Identifier: Apache-2.0
// Presents the values for a chart that is not fetched as an object, so that rules search them like those of a HelmRelease. Nobody applies
// that object, so only a check that signs nothing has it.
import type { Location } from '../error.ts';
import { assignedBy, VALUES_KIND } from '../manifest/custom/release.ts';
import {
  fieldOf,
  fragmentsOf,
  idOf,
  isObject,
  type JsonValue,
  parsePointerOrNone,
  type Source,
  withoutFragment,
  workloadOf,
} from '../manifest/index.ts';
import type { YamlReader } from '../toolchain/yaml.ts';
import { patched } from './patched.ts';
import type { ValueStep } from './program.ts';
import { findSetting, valuesOf } from './trace/values.ts';

interface UnfetchedChart {
  /** The name of the release or dependency. */
  readonly name: string;
  readonly namespace: string | undefined;
  readonly steps: readonly ValueStep[];
  /** The key below which the steps have the values of a dependency. */
  readonly below?: string;
  /** The place that refers to the chart. */
  readonly at: Location;
}

/** The stream with the merged values; none if they have nothing for rules. Its findings are traced to the step that decides. */
export function valuesToSearch(chart: UnfetchedChart, yaml: YamlReader): readonly Source[] {
  const { name, namespace, steps, below, at } = chart;
  const all = steps.flatMap((step) => valuesIn(step, yaml)).reduce<JsonValue>(patched, {});
  const path = below === undefined ? [] : [below];
  const values = path.reduce<JsonValue | undefined>(fieldOf, all) ?? null;
  const metadata = { name: name.replaceAll(/[^\w.-]/g, '-') };
  const value = { ...VALUES_KIND, metadata, spec: { targetNamespace: namespace ?? null, values } };
  const document = { id: idOf(value), value };
  if (fragmentsOf(document).length === 0 && workloadOf(document).embedded === undefined) return [];
  const layers = steps.map((step) => ({ step, path }));
  return [
    {
      name: `${at.file} (values of ${metadata.name})`,
      bytes: Buffer.from(JSON.stringify(value, null, 1)),
      origins: [{ line: 1, file: at.file }],
      isValues: true,
      referredAt: at,
      trace: async ({ pointer, location }) => {
        const rest = parsePointerOrNone(withoutFragment(pointer)).slice(2);
        const found = findSetting(layers, { rest, written: 1 }, yaml);
        const { file, line, column } = found !== undefined && 'place' in found ? found.place : at;
        return { ...location, source: file, sourceLine: line, sourceColumn: column };
      },
    },
  ];
}

function valuesIn(step: ValueStep, yaml: YamlReader): readonly JsonValue[] {
  if (step.kind === 'yaml') return valuesOf([{ step, path: [] }], yaml).filter(isObject);
  return [...step.text.matchAll(/([^=,]+)=(\{[^}]*\}|(?:\\.|[^,\\])*)/g)].map(([, key = '', text = '']) =>
    assignedBy(key, text),
  );
}
