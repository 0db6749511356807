// SPDX-License-Identifier: Apache-2.0
// Explains rules of the user by the metadata in their Rego.
import { at, isRecord } from '../../attest/members.ts';
import {
  DEFAULT_NAMESPACES,
  entriesOf,
  inVersion,
  type Namespaces,
  type Rule,
  readLibraries,
  withoutTests,
} from '../../engine/policy/index.ts';
import { openRegoToolchain, type RegoModuleInfo, type RegoToolchain } from '../../engine/toolchain/rego.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import type { Installation } from '../../project/installation.ts';
import { readPolicies } from '../../project/policies/sources.ts';
import type { Found } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { bundleSettings } from '../flags/bundles.ts';
import type { Io } from '../io.ts';

/** A rule that did not come with Countersign. */
export interface OwnRule {
  readonly rule: Rule;
  readonly description?: string;
  readonly file: string;
}

/** The arguments and files that rules are looked for in. */
export interface Question {
  readonly args: Args;
  readonly io: Io;
  readonly installation: Installation;
  readonly reader: YamlReader;
  readonly found: Found | undefined;
}

const DEADLINE_MS = 60_000;

/** The rules of `--policy` and of the policies in the Project, each once. @throws {EngineError} if they cannot be read */
export async function ownRules(question: Question): Promise<readonly OwnRule[]> {
  const { args, installation, found } = question;
  const wanted = [
    ...args
      .list('policy')
      .map((path) => ({ path, namespaces: { names: [], all: true }, regoVersion: undefined })),
    ...(found?.project.policies ?? []).map(({ path, namespaces, regoVersion }) => ({
      path,
      namespaces: namespaces === undefined ? DEFAULT_NAMESPACES : { names: namespaces, all: false },
      regoVersion,
    })),
  ];
  if (wanted.length === 0) return [];
  const toolchain = openRegoToolchain({ directory: installation.toolchain, deadlineMs: DEADLINE_MS });
  try {
    const rules: OwnRule[] = [];
    for (const one of wanted) rules.push(...(await rulesAt(one, question, toolchain)));
    return [...new Map(rules.map((own) => [own.rule.code, own])).values()];
  } finally {
    await toolchain.close();
  }
}

interface Wanted {
  readonly path: string;
  readonly namespaces: Namespaces;
  readonly regoVersion: 'v0' | 'v1' | undefined;
}

async function rulesAt(
  { path, namespaces, regoVersion }: Wanted,
  { args, io, found, reader, installation }: Question,
  toolchain: RegoToolchain,
): Promise<readonly OwnRule[]> {
  const settings = { ...bundleSettings(args, io, found), isAnyAge: true as const };
  const { sources } = await readPolicies([path], () => settings, { yaml: () => reader });
  const own = withoutTests(inVersion(sources, regoVersion));
  if (own.length === 0) return [];
  const modules = await toolchain.parse([...own, ...readLibraries(installation.policies, own)]);
  return entriesOf(modules, namespaces).map(({ rule, path: parts }) => ownRule(rule, parts, modules));
}

/** Finds the file and the description of a rule. `parts` is its path below `data`. */
export function ownRule(rule: Rule, parts: readonly string[], modules: readonly RegoModuleInfo[]): OwnRule {
  const name = parts.slice(0, -1).join('.');
  const inPackage = modules.filter((module) => module.package === name);
  const annotations = inPackage.flatMap((module) => module.annotations);
  const description = [`data.${parts.join('.')}`, `data.${name}`]
    .map((target) => annotations.find(({ path }) => path === target)?.description)
    .find((text) => text !== undefined);
  const file = inPackage.find(({ rules }) => rules.some((one) => one.name === parts.at(-1)))?.file ?? '';
  return { rule, file, ...(description === undefined ? {} : { description }) };
}

/** A page about the rule, with the same headings as those of the shipped rules. */
export function pageOf({ rule, description, file }: OwnRule): string {
  const { code, title, severity, controls, remedy, effectiveOn, parameters } = rule;
  return [
    title === code ? `# ${code}` : `# ${code}: ${title}`,
    `**Severity** ${severity} · **Controls** ${controls.length === 0 ? 'none' : controls.join(', ')}`,
    description ?? 'The rule has no description. Write one as `description` in its METADATA.',
    ...(remedy === undefined ? [] : ['## Fix', remedy]),
    ...(effectiveOn === undefined ? [] : ['## Date', `Until ${effectiveOn} the rule only warns.`]),
    ...(parameters === undefined ? [] : ['## Parameters', ...parameterLines(parameters)]),
    '## Source',
    `\`${file}\``,
  ].join('\n\n');
}

/** The top members of a JSON Schema with their types. */
export function parameterLines(schema: unknown): readonly string[] {
  const properties = at(schema, 'properties');
  const required = at(schema, 'required');
  if (!isRecord(properties)) return ['The rule takes parameters.'];
  const lines = Object.entries(properties).map(([name, value]) => {
    const isRequired = Array.isArray(required) && required.includes(name);
    const about = [typeOf(value), isRequired ? 'required' : 'optional', at(value, 'description')];
    return `- \`${name}\`: ${about.filter((part) => typeof part === 'string').join(', ')}`;
  });
  return [lines.join('\n')];
}

function typeOf(schema: unknown): string | undefined {
  const type = at(schema, 'type');
  const item = at(schema, 'items', 'type');
  if (type === 'array' && typeof item === 'string') return `list of ${item}`;
  return typeof type === 'string' ? type : undefined;
}
