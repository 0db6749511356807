// SPDX-License-Identifier: Apache-2.0
// Renders a fetched chart again if it has failed for something that the sandbox lacks: a remote schema, an API, or an object of the
// cluster. The user cannot edit such a chart, and a cluster would install it.
import { API_HINT, renderFailure } from './failure/tool.ts';
import type { HelmJob, RenderFile, RenderResponse } from './program.ts';

/** A request to Helm with its answer, and how it differs from the one that the user asked for. */
interface Attempt {
  readonly parts: readonly RenderFile[];
  readonly helm: HelmJob;
  readonly response: RenderResponse;
  readonly warnings: readonly string[];
  /** The templates that were left out. `parts` are then those of a folder. */
  readonly leftOut: readonly { readonly reason: string; readonly remedy: string }[];
}

interface FetchedChart {
  /** The files of the chart, as a folder has them. */
  readonly folder: readonly RenderFile[];
  /** The files that the user has written. */
  readonly own: readonly RenderFile[];
  /** The path in `folder` for a path of Helm; undefined for a file that is not fetched. */
  readonly fetchedAt: (named: string) => string | undefined;
  /** Without it, only changes that are certain to give the same objects are made. */
  readonly mayLack: boolean;
  readonly send: (parts: readonly RenderFile[], helm: HelmJob) => Promise<RenderResponse>;
}

const ATTEMPTS_MAX = 10;

/** Returns the last attempt, which has Helm's error if the chart fails for another reason. */
export async function despiteLacks(first: Attempt, chart: FetchedChart): Promise<Attempt> {
  let attempt = first;
  for (let round = 0; round < ATTEMPTS_MAX; round++) {
    const { error } = attempt.response;
    if (error === undefined) break;
    const next =
      (await withoutSchema(error, attempt, chart)) ?? (await withoutCluster(error, attempt, chart));
    if (next === undefined) break;
    attempt = next;
  }
  return attempt;
}

const textOf = ({ bytes }: RenderFile): string => Buffer.from(bytes).toString('utf8');

const NOT_LOADED = /^failing loading "(https?:\/\/[^"/]+)([^"]*)"/;

/** A schema only refuses values, so the objects are the same without it. Any other complaint about the values stays an error. */
async function withoutSchema(
  error: string,
  attempt: Attempt,
  chart: FetchedChart,
): Promise<Attempt | undefined> {
  const [head = '', ...lines] = error.trim().split(/\s*\n\s*/);
  const [first, ...more] = lines.filter((line) => !/^\S+:$/.test(line)).map((line) => NOT_LOADED.exec(line));
  if (!head.startsWith("values don't meet") || !first || more.includes(null)) return undefined;
  const [, host = '', path = ''] = first;
  if (chart.own.some((file) => file.path.endsWith('values.schema.json') && textOf(file).includes(host)))
    return undefined;
  const helm = { ...attempt.helm, skipSchema: true };
  const warning = `the values are not validated, because values.schema.json refers to ${JSON.stringify(host + path)}`;
  return {
    ...attempt,
    helm,
    response: await chart.send(attempt.parts, helm),
    warnings: [...attempt.warnings, warning],
  };
}

const PLACE = /(?:template: |execution error at \()([^\s:()]+):(\d+)/g;
const HAS_API = /APIVersions\.Has\s+"([^"]+)"/g;
const LOOKUP_HINT =
  'if the chart has a value that replaces the lookup, set it; countersign deploy renders with the cluster';

/** Adds the one API without which a template refuses to install. If the template needs more of the cluster, it is left out. */
async function withoutCluster(
  error: string,
  attempt: Attempt,
  chart: FetchedChart,
): Promise<Attempt | undefined> {
  const places = [...error.matchAll(PLACE)].map(([, named = '', line]) => ({
    file: chart.folder.find(({ path }) => path === chart.fetchedAt(named)),
    line: Number(line),
  }));
  const [template, inner] = [places[0]?.file, places.at(-1)];
  if (!chart.mayLack || template === undefined || inner?.file === undefined) return undefined;
  const code = failingCode(error, inner.file, inner.line, chart.folder);
  const [api, other] = new Set([...code.matchAll(HAS_API)].map(([, one]) => one));
  if (api !== undefined && other === undefined) {
    const helm = { ...attempt.helm, apiVersions: [...(attempt.helm.apiVersions ?? []), api] };
    const response = await chart.send(attempt.parts, helm);
    const warning = `rendered with the API ${JSON.stringify(api)}, which the chart requires: list it under "apiVersions" of the environment`;
    if (response.error !== error)
      return { ...attempt, helm, response, warnings: [...attempt.warnings, warning] };
  }
  const { message, hint } = renderFailure('', error, String);
  const isLookup = /[{(=|-]\s*lookup\s+["$.(]/.test(code);
  if (!isLookup && hint !== API_HINT) return undefined;
  const { archive: _, ...helm } = attempt.helm;
  // The file stays, since other templates may include it for a checksum.
  const parts = (attempt.leftOut.length > 0 ? attempt.parts : chart.folder).map((part) =>
    part === template ? { ...part, bytes: new Uint8Array() } : part,
  );
  const reason = `${template.path} needs ${isLookup ? 'an object' : 'an API'} of the cluster: ${message}`;
  const leftOut = [...attempt.leftOut, { reason, remedy: isLookup ? LOOKUP_HINT : API_HINT }];
  return { ...attempt, parts, helm, response: await chart.send(parts, helm), leftOut };
}

const DEFINITION = /(?=\{\{-?\s*define\s)/;

/** The definition or template that has failed. For `fail` and `required`, Helm names only the outermost template, so their words are searched. */
function failingCode(error: string, file: RenderFile, line: number, folder: readonly RenderFile[]): string {
  const words = /^execution error at \([^)]*\):\s*(.{8,20})/.exec(error)?.[1];
  const raising = (files: readonly RenderFile[]): string | undefined =>
    files.flatMap((one) => textOf(one).split(DEFINITION)).find((text) => words && text.includes(words));
  const before = textOf(file).split('\n').slice(0, line).join('\n').split(DEFINITION).length;
  return (
    raising([file]) ??
    raising(folder.filter(({ path }) => /(?:^|\/)templates\/_/.test(path))) ??
    textOf(file).split(DEFINITION)[before - 1] ??
    ''
  );
}
