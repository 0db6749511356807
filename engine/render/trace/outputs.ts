// SPDX-License-Identifier: Apache-2.0
// Adds copies of a chart's templates to the chart, with invisible marks that name the line behind each part of the output (marks.ts). After
// rendering, it reads their output back, so that a finding can name its template line. `parts` are the files of a chart.
import { basename } from 'node:path';
import { piecesOf } from '../after/pieces.ts';
import type { RenderFile, RenderResponse } from '../program.ts';
import { utf8OrUndefined } from '../text.ts';
import {
  type Definitions,
  type Mark,
  markTemplate,
  type TemplateBody,
  type UnmarkedOutput,
  unmark,
} from './marks.ts';

/** The output of one template file, with the places of the template that wrote it. */
export interface TemplateOutput extends UnmarkedOutput {
  /** The path of the template, relative to the chart. */
  readonly path: string;
  readonly template: string;
  readonly marks: readonly Mark[];
  readonly body: TemplateBody;
  /** The names of the subcharts that lead to the template; none for the chart itself. */
  readonly charts: readonly string[];
}

/** Templates with marks, as further files of a chart. */
export interface MarkedChart {
  readonly parts: readonly RenderFile[];
  readonly templates: readonly Pick<TemplateOutput, 'path' | 'template' | 'marks' | 'body'>[];
  readonly definitions: Definitions;
}

const TEMPLATE = /^((?:charts\/[^/]+\/)*templates\/)(.+)$/;
const DEFINES = /\{\{-?\s*(?:define|block)\b/;
/** The end of the names of the added templates. */
export const SUFFIX = '.countersign-lines';

/** The name of a template within its folder `templates`, which is the same in Helm's paths and in those of the chart's files. */
export const templateName = (path: string): string => TEMPLATE.exec(path)?.[2] ?? '';

/**
 * Makes two files for each template with one of the `names`. The marked copy has a name with `_`, so Helm does not print it. A second file prints its output in
 * base64, because marks are not valid YAML. The templates themselves stay as they are, because other templates may include them.
 */
export function markChart(parts: readonly RenderFile[], names: ReadonlySet<string>): MarkedChart {
  const more: RenderFile[] = [];
  const templates: MarkedChart['templates'][number][] = [];
  const definitions: [string, TemplateBody][] = [];
  for (const { path, bytes } of parts) {
    const [, folder, name = ''] = TEMPLATE.exec(path) ?? [];
    const template = folder === undefined || name.endsWith('NOTES.txt') ? undefined : utf8OrUndefined(bytes);
    const isNeeded = template !== undefined && (names.has(name) || DEFINES.test(template));
    const marked = isNeeded ? markTemplate(template) : undefined;
    if (template === undefined || marked === undefined) continue;
    definitions.push(...marked.definitions);
    if (basename(name).startsWith('_') || !names.has(name)) continue;
    const copy = `${templates.length}${SUFFIX}`;
    more.push({ path: `${folder}_${copy}`, bytes: Buffer.from(marked.text) });
    more.push({ path: `${folder}${copy}`, bytes: Buffer.from(printing(copy)) });
    templates.push({ path, template, marks: marked.marks, body: marked.body });
  }
  return { parts: more, templates, definitions: new Map(definitions) };
}

const printing = (copy: string): string =>
  `apiVersion: v1\nkind: Lines\ntext: {{ include (print $.Template.BasePath "/_${copy}") . | b64enc }}\n`;

const PRINTED = new RegExp(`^(.*/templates/)(\\d+)\\${SUFFIX}$`);

/** The outputs of marked templates, by the path that Helm gives to the template: `web/charts/cache/templates/pod.yaml`. */
export function outputsOf(response: RenderResponse, chart: MarkedChart): ReadonlyMap<string, TemplateOutput> {
  const outputs = piecesOf(response).flatMap((piece): readonly (readonly [string, TemplateOutput])[] => {
    const [, folder = '', index] = PRINTED.exec(piece.path) ?? [];
    const found = chart.templates[Number(index)];
    if (found === undefined) return [];
    const [, encoded = ''] = /^text: *(\S*)/m.exec(Buffer.from(piece.bytes).toString('latin1')) ?? [];
    const charts = [...folder.matchAll(/\/charts\/([^/]+)/g)].map(([, name = '']) => name);
    const name = templateName(found.path);
    const unmarked = unmark(Buffer.from(encoded, 'base64').toString('utf8'));
    return [[folder + name, { ...found, ...unmarked, charts }]];
  });
  return new Map(outputs);
}
