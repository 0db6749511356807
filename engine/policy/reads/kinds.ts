// SPDX-License-Identifier: Apache-2.0
// Finds the kinds of objects that rules ask for, so that a webhook can have them sent. Only the text of Rego is analysed: a kind counts if
// it is compared with the kind of the judged object. A rule that takes its kinds from data lists them in its metadata, as `custom.kinds`.
import { textsAt } from '../../../attest/members.ts';
import type { RegoModuleInfo, RegoSource } from '../../toolchain/rego.ts';
import type { Entry } from '../rule.ts';
import { mentionedIn } from './references.ts';

/** The judged object in each style of rules, and the member of a request that describes its kind. */
const OBJECT = String.raw`input(?:\.(?:request|review))?(?:\.(?:object|oldObject|kind))?`;
const NAME = String.raw`[A-Za-z_][\w.]*`;
const COLLECTION = String.raw`[\[{][^\]}]*[\]}]`;
const KIND = /"([A-Z][A-Za-z0-9]*)"/g;

/** The sorted kinds that the rules of `entries` and their libraries name, as `Kind` or `Kind.group`. Rules for pipelines only are left out. */
export function kindsNamedBy(
  entries: readonly Entry[],
  modules: readonly RegoModuleInfo[],
  sources: readonly RegoSource[],
): readonly string[] {
  const acting = entries.filter(
    ({ rule, effect }) => effect !== 'exception' && rule.actsAt !== 'check' && rule.fileTypes === undefined,
  );
  const packages = new Set(acting.map(({ path }) => path.slice(0, -1).join('.')));
  const textOf = new Map(sources.map(({ file, text }) => [file, text]));
  const files = modules.map((module) => ({ module, code: codeOf(textOf.get(module.file) ?? '') }));
  const used = withLibraries(
    files.filter(({ module }) => packages.has(module.package)),
    files,
  );
  const stated = used.flatMap(({ module }) =>
    module.annotations.flatMap(({ custom }) => textsAt(custom, 'kinds')),
  );
  const compared = used.flatMap((file) => comparedIn(file, used));
  return [...new Set([...stated, ...compared])].sort();
}

interface File {
  readonly module: RegoModuleInfo;
  readonly code: string;
}

/** Removes comments, and writes members in brackets with a dot. */
const codeOf = (text: string): string =>
  text
    .replace(/"(?:[^"\\\n]|\\.)*"|`[^`]*`|#.*$/gm, (found) => (found.startsWith('#') ? '' : found))
    .replace(/(?<=\w)\["([a-z]\w*)"\]/g, '.$1')
    .replace(/\bobject\.get\((input[\w.]*),\s*"kind",[^()]*\)/g, '$1.kind');

/** Adds the files that the given ones refer to, directly or through others. */
function withLibraries(own: readonly File[], all: readonly File[]): readonly File[] {
  const used = new Set(own);
  // The loop also visits the files that it adds.
  for (const { code } of used) {
    const paths = mentionedIn({ file: '', text: code })
      .filter((path) => path.length > 0)
      .map((path) => `${path.join('.')}.`);
    for (const file of all) {
      const name = `${file.module.package}.`;
      if (paths.some((path) => path.startsWith(name) || name.startsWith(path))) used.add(file);
    }
  }
  return [...used];
}

function comparedIn(file: File, all: readonly File[]): readonly string[] {
  // A name in this file may be defined in its package, or in a library whose name it begins with.
  const visible = all.flatMap(({ module, code }) => {
    const prefix = module.package === file.module.package ? '' : `${module.package.split('.').at(-1)}.`;
    return prefix === '' || file.code.includes(prefix) ? [{ prefix, code }] : [];
  });
  const namesOf = (value: string): readonly string[] =>
    visible.flatMap(({ prefix, code }) =>
      matches(code, String.raw`\b(\w+)\s*:?=\s*(?:${value})(?![\w.\[])`).map((name) =>
        `${prefix}${name}`.replaceAll('.', '\\.'),
      ),
    );
  const objects = [OBJECT, ...namesOf(OBJECT)].join('|');
  const ofObject = String.raw`(?:${objects}|object)\.kind`;
  const kind = String.raw`(?<![\w.])(?:${[ofObject, ...namesOf(ofObject)].join('|')})(?![\w.])`;
  const operands = [
    String.raw`${kind}\s*(?:==?|\sin\s)\s*("\w+"|${COLLECTION}|${NAME})`,
    String.raw`("\w+"|${NAME})(?:\[\w+\])?\s*==?\s*${kind}`,
    String.raw`(${COLLECTION}|${NAME})\[${kind}\]`,
  ].flatMap((pattern) => matches(file.code, pattern));
  const valuesOf = (name: string): readonly string[] =>
    visible.flatMap(({ prefix, code }) =>
      name.startsWith(prefix) && /^\w+$/.test(name.slice(prefix.length))
        ? matches(
            code,
            String.raw`(?<![\w.])${name.slice(prefix.length)}\s*(?::?=|\sin\s)\s*("\w+"|${COLLECTION})`,
          )
        : [],
    );
  return [...new Set(operands)]
    .flatMap((operand) => (/^["[{]/.test(operand) ? [operand] : valuesOf(operand)))
    .flatMap((value) => [...value.matchAll(KIND)].map(([, name = '']) => name));
}

const matches = (code: string, pattern: string): readonly string[] =>
  [...code.matchAll(new RegExp(pattern, 'g'))].map(([, found = '']) => found);
