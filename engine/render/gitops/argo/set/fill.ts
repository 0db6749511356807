// SPDX-License-Identifier: Apache-2.0
// Fills the parameters of an ApplicationSet into its templates. Each key and each text is a template of its own. Go templates run in the
// sandbox.
import { fieldOf, isObject, type JsonObject, type JsonValue } from '../../../../manifest/index.ts';
import type { Renderer } from '../../../render.ts';
import type { SpecNode } from '../../spec.ts';
import type { Expansion } from './expansion.ts';

export type TemplateRenderer = Pick<Renderer, 'template'>;

const MISSING_KEYS = ['default', 'invalid', 'zero', 'error'] as const;

/** Returns the function that fills templates in the form which the `spec` of an ApplicationSet chooses. */
export function fillerOf(spec: SpecNode, renderer: TemplateRenderer): Expansion['fill'] {
  if (!spec.at('goTemplate').flag())
    return async (value, parameters, at) => mapTexts(value, at, (text) => substituted(text, parameters));
  const missingKey = spec.at('goTemplateOptions').list().map(missingKeyOf).at(-1) ?? 'default';
  return async (value, data, at) => {
    const fields = new Map<string, SpecNode>();
    mapTexts(value, at, (text, field) => {
      if (text.includes('{{') && !fields.has(text)) fields.set(text, field);
      return text;
    });
    if (fields.size === 0) return value;
    const templates = [...fields.keys()].map((text) => ({ name: 'template', text, data }));
    const results = await renderer.template({ functions: 'argo', missingKey, templates });
    const filled = new Map(
      [...fields].map(([text, field], index) => {
        const { error, text: result = '' } = results[index] ?? {};
        if (error === undefined) return [text, result];
        return field.refuse(
          `cannot be filled in: ${error.message}`,
          'correct the template, or the parameters of its generator',
        );
      }),
    );
    return mapTexts(value, at, (text) => filled.get(text) ?? text);
  };
}

const missingKeyOf = (option: SpecNode): (typeof MISSING_KEYS)[number] =>
  MISSING_KEYS.find((one) => option.value === `missingkey=${one}`) ??
  option.refuse('is not an option of Go templates', 'write "missingkey=error"');

/** Replaces each `{{name}}`. A name without a parameter stays as it is written, for example in the values of a chart. */
function substituted(text: string, parameters: JsonObject): string {
  const pieces = text.split('}}');
  return pieces
    .map((piece, index) => {
      if (index === pieces.length - 1) return piece;
      const start = piece.indexOf('{{');
      const value = start < 0 ? undefined : fieldOf(parameters, piece.slice(start + 2).trim());
      return typeof value === 'string' ? piece.slice(0, start) + value : `${piece}}}`;
    })
    .join('');
}

/** Changes each key and text of a value. `field` follows the value, so that an error can point to it. */
function mapTexts(
  value: JsonValue,
  field: SpecNode,
  change: (text: string, field: SpecNode) => string,
): JsonValue {
  if (typeof value === 'string') return change(value, field);
  if (Array.isArray(value))
    return value.map((item, index) => mapTexts(item, field.at(String(index)), change));
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [
      change(key, field.at(key)),
      mapTexts(item, field.at(key), change),
    ]),
  );
}
