// SPDX-License-Identifier: Apache-2.0
import { EngineError } from '../../../engine/error.ts';
import { seededRandom } from '../../bench/corpus/random.ts';
import type { Opa } from './opa.ts';
import { growRules, PACKAGE, policyOf } from './rules.ts';
import { type Compiler, opaText } from './subject.ts';
import { document, json } from './values.ts';

/** A policy with the answers of OPA's evaluator for its inputs. */
export interface Answered {
  readonly policy: string;
  readonly data: string;
  readonly inputs: readonly string[];
  /** See `OpaAnswer`. */
  readonly values: readonly string[];
}

export interface Difference {
  readonly policy: string;
  readonly data: string;
  readonly input: string;
  readonly ours: string;
  readonly opas: string;
}

export interface Outcome {
  /** Pairs of a policy and an input, without those where either side reached a limit. */
  readonly pairs: number;
  /** Pairs with a value. */
  readonly answered: number;
  /** The first difference. */
  readonly difference?: Difference;
}

export interface Size {
  readonly rules: number;
  readonly inputs: number;
}

const QUERY = `data.${PACKAGE}.results`;
/** Inputs that show whether a rule is worth comparing. */
const SAMPLES = 5;
/** OPA's program was too slow, which says nothing of the answer. */
const TOO_SLOW = 'error: eval_cancel_error';
/** A limit of the product, which is an error and never a wrong answer. */
const LIMITED = 'error: POLICY_LIMIT';

/** Generates one policy and its inputs from a seed. */
export async function generate(opa: Opa, seed: number, { rules, inputs: count }: Size): Promise<Answered> {
  const random = seededRandom(seed);
  const data = `{"d":${document(random)},"lib":{"base":${json(random)},"a":${json(random)}}}`;
  const samples = Array.from({ length: SAMPLES }, () => document(random));
  const isKept = async (policy: string, name: string, mayBeDull: boolean): Promise<boolean> => {
    const asked = { policy, query: QUERY, data };
    const { errors, values } = await opa.ask({ ...asked, inputs: samples });
    if (errors.length > 0 || values.includes(TOO_SLOW)) return false;
    const value = new RegExp(`"${name}":(?!set\\(\\)|\\{\\}|\\[\\])`);
    if (!mayBeDull && !values.some((one) => value.test(one))) return false;
    // Without inputs, OPA only plans the policy.
    return (await opa.ask({ ...asked, inputs: [] })).errors.length === 0;
  };
  const policy = policyOf(await growRules(random, rules, isKept));
  const inputs = Array.from({ length: count }, () => document(random));
  const { values } = await opa.ask({ policy, query: QUERY, data, inputs });
  return { policy, data, inputs, values };
}

/** Compares the values of a compiled policy with those of OPA's evaluator. */
export async function compare(
  compiler: Compiler,
  { policy, data, inputs, values }: Answered,
): Promise<Outcome> {
  const subject = await compiler.compile(policy, data).catch(messageOf);
  if (typeof subject === 'string') {
    const difference = { policy, data, input: '{}', ours: `not compiled: ${subject}`, opas: 'compiled' };
    return { pairs: 0, answered: 0, difference };
  }
  const all = inputs.map((input, index) => ({ input, found: values[index] ?? TOO_SLOW }));
  const compared = all.filter(({ found }) => found !== TOO_SLOW);
  const answered = compared.filter(({ found }) => found !== '' && !found.startsWith('error: ')).length;
  let limited = 0;
  for (const { input, found } of compared) {
    const [ours, opas] = [subject.answer(input), opaText(found)];
    if (ours.startsWith(LIMITED)) limited += 1;
    else if (ours !== opas)
      return { pairs: compared.length, answered, difference: { policy, data, input, ours, opas } };
  }
  return { pairs: compared.length - limited, answered };
}

function messageOf(error: unknown): string {
  const problems = error instanceof EngineError ? error.problems.map(({ message }) => message) : [];
  return [error, ...problems].join(': ').replaceAll(/\d+/g, '…');
}

/** Finds out whether a smaller case still differs, and how. A case that OPA refuses does not. */
export async function differenceOf(
  { opa, compiler }: { readonly opa: Opa; readonly compiler: Compiler },
  { policy, data, input }: Pick<Difference, 'policy' | 'data' | 'input'>,
): Promise<Difference | undefined> {
  const asked = { policy, query: QUERY, data, inputs: [input] };
  const { errors, values } = await opa.ask(asked);
  if (errors.length > 0) return undefined;
  return (await compare(compiler, { policy, data, inputs: [input], values })).difference;
}
