// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { EngineError } from '../../../engine/error.ts';
import { checkParameters } from '../../../engine/policy/parameters.ts';
import type { Rule } from '../../../engine/policy/rule.ts';
import { expectThrown, thrownBy } from '../../expect.ts';

const rule = (code: string, parameters?: unknown): Rule => ({
  code,
  style: 'native',
  title: code,
  severity: 'low',
  controls: [],
  ...(parameters === undefined ? {} : { parameters }),
});
const REGISTRIES = {
  type: 'object',
  required: ['registries'],
  additionalProperties: false,
  properties: { registries: { type: 'array', minItems: 1, items: { type: 'string' } } },
};
const RULES = [rule('images.registry', REGISTRIES), rule('pod.privileged')];

function problems(rules: readonly Rule[], parameters: Record<string, unknown>): readonly string[] {
  try {
    checkParameters(rules, parameters, true);
    return [];
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    expect(error.code).toBe('POLICY_PARAMETERS');
    return error.problems.map(({ message }) => message);
  }
}

describe('parameters', () => {
  it('that match the schema are accepted', () => {
    expect(problems(RULES, { 'images.registry': { registries: ['r.example'] } })).toEqual([]);
    expect(problems([rule('pod.privileged')], {})).toEqual([]);
  });

  it('that are missing are an error, because an unset list of registries must not allow every registry', () => {
    expect(problems(RULES, {})).toEqual([
      'rule "images.registry" requires parameters ("registries"), but none are set',
    ]);
    expect(problems([rule('a.b', { type: 'object' })], {})).toEqual([
      'rule "a.b" requires parameters, but none are set',
    ]);
  });

  it.each([
    [true, 'pass them with --parameters FILE: {"<rule>": {…}}'],
    [
      false,
      'set them in the Project, under parameters of the pack or policies that contain the rule: {"<rule>": {…}}',
    ],
  ])('that are missing get a hint to the place where they take effect (flags: %s)', (takesFlags, hint) => {
    expect(thrownBy(() => checkParameters(RULES, {}, takesFlags))).toMatchObject({ hint });
  });

  it.each<[string, unknown, readonly string[]]>([
    ['null', null, ['images.registry: /: must be object']],
    ['an empty object', {}, ["images.registry: /: must have required property 'registries'"]],
    ['an empty list', { registries: [] }, ['images.registry: /registries: must NOT have fewer than 1 items']],
    [
      'more than one fault',
      { registries: [1], more: true },
      ['images.registry: /more: unknown key "more"', 'images.registry: /registries/0: must be string'],
    ],
  ])('that are %s do not match the schema', (_, value, expected) => {
    expect(problems(RULES, { 'images.registry': value })).toEqual(expected);
  });

  it('for an unknown rule or one without parameters are errors, because a misspelt code would leave a rule unset', () => {
    const given = { 'images.registry': { registries: ['a'] } };
    expect(problems(RULES, { ...given, 'image.registry': {}, 'pod.privileged': {} })).toEqual([
      'no loaded rule "image.registry" takes parameters',
      'rule "pod.privileged" takes no parameters',
    ]);
    expect(thrownBy(() => checkParameters(RULES, { ...given, 'pod.privileged': {} }, true))).toMatchObject({
      hint: 'check the spelling of the rule, or remove its parameters',
    });
  });

  it('with an invalid schema are reported as a fault of the rule', () => {
    for (const schema of [
      'text',
      true,
      7,
      null,
      [],
      { type: 7 },
      { $ref: 'https://example.org/x' },
      { pattern: '(' },
    ])
      expectThrown(
        () => checkParameters([{ ...rule('a.b'), parameters: schema }], { 'a.b': {} }, true),
        EngineError,
        'POLICY_METADATA',
      );
  });
});
