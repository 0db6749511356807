// SPDX-License-Identifier: Apache-2.0
// Generates the Applications of an ApplicationSet, as its controller would. They are then planned like written ones.
import type { EngineError } from '../../../../error.ts';
import {
  type Document,
  fieldOf,
  idOf,
  isObject,
  type JsonObject,
  type JsonValue,
  type Source,
} from '../../../../manifest/index.ts';
import { patched } from '../../../patched.ts';
import type { GitOpsContext } from '../../context.ts';
import { SpecNode } from '../../spec.ts';
import { type Outcomes, settled } from '../each.ts';
import { type Expansion, readYaml, refuseTooMany } from './expansion.ts';
import { fillerOf, type TemplateRenderer } from './fill.ts';
import { kindsIn, parametersOf } from './generators.ts';
import { mapOf } from './parameters.ts';

const USED = ['generators', 'template', 'templatePatch', 'goTemplate', 'goTemplateOptions'];
const IGNORED = [
  'syncPolicy',
  'strategy',
  'preservedFields',
  'ignoreApplicationDifferences',
  'applyNestedSelectors',
];

export const isApplicationSet = ({ id }: Document): boolean =>
  id?.kind === 'ApplicationSet' && id.apiVersion.startsWith('argoproj.io/');

/**
 * Generates the Applications of the ApplicationSet `set` in the file `source`. A generator or Application that fails has a refusal, and
 * does not block the others. Each Application has the place of the set's `template`, so that errors and findings point there.
 */
export async function generateApplications(
  set: Document,
  source: Source,
  context: GitOpsContext,
  renderer: TemplateRenderer,
): Promise<Outcomes<Document>> {
  const spec = new SpecNode(set, source, set.value, '').at('spec');
  const noted: EngineError[] = [];
  const expand = async (): Promise<readonly JsonObject[]> => {
    spec.allowOnly(USED, IGNORED);
    const expansion: Expansion = {
      name: set.id?.name ?? '',
      isGo: spec.at('goTemplate').flag(),
      context,
      fill: fillerOf(spec, renderer),
      note: (refusal) => void noted.push(refusal),
    };
    const drafts = await settled(
      spec
        .at('generators')
        .list()
        .map((entry) => draftsOf(entry, spec, expansion)),
    );
    refuseTooMany(drafts.results.length, spec.at('generators'));
    const filled = await settled(
      drafts.results.map(async (draft) => [await filledIn(draft, spec, expansion)]),
    );
    noted.push(...drafts.refusals, ...filled.refusals);
    return filled.results;
  };
  const { results, refusals } = await settled([expand()]);
  // One cause often stops several generators or Applications. Its message then differs only in the field that it begins with.
  const inOrder = [...refusals, ...noted].sort((a, b) => (a.location?.line ?? 0) - (b.location?.line ?? 0));
  const byCause = Map.groupBy(
    inOrder,
    ({ message, hint }) => `${message.replace(/^"spec\.[^"]*"/, '')} ${hint}`,
  );
  return {
    results: results.map((application) => documentOf(application, set)),
    refusals: [...byCause.values()].flatMap((same) => same.slice(0, 1)),
  };
}

/** An Application before its parameters are filled in. */
interface Draft {
  readonly template: JsonValue;
  readonly parameters: JsonObject;
}

async function draftsOf(entry: SpecNode, spec: SpecNode, expansion: Expansion): Promise<readonly Draft[]> {
  const drafts: Draft[] = [];
  for (const kind of kindsIn(entry)) {
    const template = overlaid(mapOf(spec.at('template')), mapOf(entry.at(kind).at('template')));
    for (const parameters of await parametersOf(entry, kind, expansion))
      drafts.push({ template, parameters });
  }
  return drafts;
}

const isEmpty = (value: JsonValue): boolean => !value || (Array.isArray(value) && value.length === 0);

/** Lays the template of a generator over that of the set. Its empty fields change nothing, and its `valuesObject` counts as one value. */
function overlaid(base: JsonValue | undefined, over: JsonValue): JsonValue {
  if (!isObject(base) || !isObject(over)) return isEmpty(over) ? (base ?? over) : over;
  const fields = Object.entries(over).map(([key, value]) => [
    key,
    key === 'valuesObject' ? (value ?? fieldOf(base, key) ?? null) : overlaid(fieldOf(base, key), value),
  ]);
  return { ...base, ...Object.fromEntries(fields) };
}

async function filledIn(
  { template, parameters }: Draft,
  spec: SpecNode,
  expansion: Expansion,
): Promise<JsonObject> {
  const [field, patchField] = [spec.at('template'), spec.at('templatePatch')];
  const application = await expansion.fill(template, parameters, field);
  const text = await expansion.fill(patchField.text() ?? '', parameters, patchField);
  const patch = patchField.standingFor(
    readYaml(Buffer.from(String(text)), 'a text', patchField, expansion.context),
  );
  const whole = patched(application, mapOf(patch));
  // A patch cannot move an Application to another project.
  const project = fieldOf(fieldOf(application, 'spec'), 'project') ?? null;
  return mapOf(field.standingFor(patched(whole, { spec: { project } })));
}

/** An Application is always in the namespace of its set. */
function documentOf(application: JsonObject, set: Document): Document {
  const metadata = patched(fieldOf(application, 'metadata'), { namespace: set.id?.namespace ?? null });
  const value = { ...application, apiVersion: 'argoproj.io/v1alpha1', kind: 'Application', metadata };
  const { file, line, index, range } = set;
  return {
    ...{ file, line, index, ...(range && { range }) },
    pointer: `${set.pointer}/spec/template`,
    id: idOf(value),
    json: Buffer.from(JSON.stringify(value)),
    value,
  };
}
