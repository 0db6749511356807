// SPDX-License-Identifier: Apache-2.0
// Renders the plan of a GitOps source. Values that only the cluster knows get stand-ins, and the result says if one of them matters.
import { EngineError } from '../../error.ts';
import type { UncheckedPart } from '../../evaluate/decide/parts.ts';
import { type Document, fieldOf, textField, tryReadDocuments } from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import { IS_UNSET } from '../failure/blame.ts';
import type { KustomizeSource, RenderedStream, Renderer } from '../render.ts';
import type { Plan } from './context.ts';
import { isHarmless, isSecretValue, isText, STAND_IN, standInFor, textsIn, type Unknown } from './unknown.ts';

interface PlanTools {
  readonly renderer: Renderer;
  readonly yaml: YamlReader;
  /** False if the objects must be exactly those that are applied, as for a record. */
  readonly mayLack: boolean;
}

/** A field whose value is not known. */
interface Use {
  readonly document: Document;
  readonly keys: readonly string[];
  readonly text: string;
  /** Set in an embedded values file that gets no stand-in, so that the release which reads it cannot tell that it is unknown. */
  readonly isLost?: boolean;
}

interface Built {
  readonly rendered: RenderedStream;
  readonly uses: readonly Use[];
}

/**
 * Renders a plan. An unknown value in a field that is not harmless is listed in `unchecked`.
 * @throws {EngineError} as the renderer; without `mayLack`, RENDER_SOURCE for an unknown value outside a Secret
 */
export async function renderPlan(
  plan: Exclude<Plan, { kind: 'files' }>,
  tools: PlanTools,
): Promise<RenderedStream> {
  const { renderer, yaml, mayLack } = tools;
  const { rendered: bare, uses } =
    plan.kind === 'chart'
      ? { rendered: await renderer.chart({ ...plan.source, ...(mayLack && { mayLack }) }), uses: [] }
      : await build({ ...plan.source, ...(mayLack && { mayLack }) }, plan.unknown, tools);
  const { destination } = plan;
  const rendered = destination === undefined ? bare : { ...bare, source: { ...bare.source, destination } };
  const hasStandIn = Buffer.from(rendered.source.bytes).includes(STAND_IN);
  const all = [
    ...uses,
    ...(hasStandIn ? usesIn(rendered, yaml).filter(({ text }) => text.includes(STAND_IN)) : []),
  ];
  const use = all.find(
    ({ document, keys, isLost }) =>
      isLost || !(isSecretValue(document, keys) || (mayLack && isHarmless(keys))),
  );
  if (use === undefined) return rendered;
  const field = JSON.stringify(use.keys.filter(Boolean).join('.'));
  const from = plan.unknown === undefined ? '' : ` (${plan.unknown.objects.join(', ')})`;
  const unknown = new EngineError(
    'RENDER_SOURCE',
    `${field} of ${use.document.id?.kind ?? 'an object'} depends on a value that only the cluster has${from}`,
    { hint: 'write this value into the repository, unencrypted' },
  );
  if (!mayLack) throw unknown;
  return {
    ...rendered,
    unchecked: [...(rendered.unchecked ?? []), uncheckedBy(unknown, rendered.source.name)],
  };
}

/** The part that is not checked because of an error. */
export const uncheckedBy = ({ message, hint, location }: EngineError, part: string): UncheckedPart => ({
  part,
  reason: message,
  ...(hint === undefined ? {} : { remedy: hint }),
  ...(location === undefined ? {} : { location }),
});

const usesIn = ({ source }: RenderedStream, yaml: YamlReader): readonly Use[] =>
  (tryReadDocuments({ ...source, isDraft: true }, yaml) ?? []).flatMap((document) =>
    [...textsIn(document.value)].map((one) => ({ ...one, document })),
  );

/** A variable with the sign of a default value, or the `$$` that escapes one. */
const VARIABLE = /\$\$|\$\{#?([_a-zA-Z]\w*)(:?[-=])?/g;
const SUBSTITUTE = 'kustomize.toolkit.fluxcd.io/substitute';

/** Builds a folder. Flux 2.9 refuses a variable that nobody sets, and older versions leave it empty, so that is all that can be applied. */
async function build(
  source: KustomizeSource,
  unknown: Unknown | undefined,
  tools: PlanTools,
): Promise<Built> {
  if (unknown !== undefined) return withVariables(source, unknown, tools);
  try {
    return { rendered: await tools.renderer.kustomize(source), uses: [] };
  } catch (error) {
    if (!(tools.mayLack && error instanceof EngineError && error.message.endsWith(IS_UNSET))) throw error;
    return withVariables(source, { objects: [] }, tools);
  }
}

/** Builds a folder first without variables, to see in which fields they are used, and then with stand-ins. */
async function withVariables(
  source: KustomizeSource,
  { variables = [], allBut }: Unknown,
  { renderer, yaml, mayLack }: PlanTools,
): Promise<Built> {
  const { substitute: known = {}, ...after } = source.after ?? {};
  const bare = await renderer.kustomize({ ...source, after });
  if (!Buffer.from(bare.source.bytes).includes('$')) return { rendered: bare, uses: [] };
  const all = variablesIn(bare, yaml).map((use) => ({
    ...use,
    isMissing: !use.hasDefault && !Object.hasOwn(known, use.name),
  }));
  const isUnknown = (name: string): boolean => variables.includes(name) || allBut?.includes(name) === false;
  const uses = all.filter(({ name }) => isUnknown(name));
  const unset = mayLack
    ? [...new Set(all.filter((one) => one.isMissing && !isUnknown(one.name)).map(({ name }) => name))]
    : [];
  const wanted = Map.groupBy(
    uses.filter(({ name, isMissing }) => isMissing || variables.includes(name)),
    ({ name }) => name,
  );
  const substitute = Object.fromEntries([
    ...Object.entries(known),
    ...unset.map((name) => [name, ''] as const),
    ...[...wanted].map(([name, fields]) => [name, standInOf(fields)] as const),
  ]);
  const rendered = await renderer.kustomize({ ...source, after: { ...after, substitute } });
  const warnings = unset.map(
    (name) =>
      `variable ${JSON.stringify(name)} is not set: Flux 2.9 refuses that, and older versions leave it empty`,
  );
  return {
    rendered: { ...rendered, warnings: [...rendered.warnings, ...warnings] },
    uses: uses.map((use) => ({
      ...use,
      isLost: /\.ya?ml$/.test(use.keys[1] ?? '') && substitute[use.name] !== STAND_IN,
    })),
  };
}

/** Each use of a variable, in the objects in which Flux replaces them. */
function variablesIn(
  bare: RenderedStream,
  yaml: YamlReader,
): readonly (Use & { name: string; hasDefault: boolean })[] {
  const isSkipped = ({ value }: Document): boolean =>
    ['labels', 'annotations'].some(
      (key) => textField(fieldOf(fieldOf(value, 'metadata'), key), SUBSTITUTE) === 'disabled',
    );
  return usesIn(bare, yaml)
    .filter(({ text, document }) => text.includes('$') && !isSkipped(document))
    .flatMap((use) =>
      [...use.text.matchAll(VARIABLE)].flatMap(([, name, sign]) =>
        name === undefined ? [] : [{ ...use, name, hasDefault: sign !== undefined }],
      ),
    );
}

/** A variable has one value for all its uses, so a field that takes no free text decides. */
const standInOf = (uses: readonly Use[]): string =>
  uses
    .filter(({ text, keys }) => /^\$\{[^}]*\}$/.test(text) && !isText(keys))
    .map(({ keys }) => standInFor(keys))
    .find((one) => one !== STAND_IN) ?? STAND_IN;
