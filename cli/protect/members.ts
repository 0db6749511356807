// SPDX-License-Identifier: Apache-2.0
// Parses the entries of `--approvers` and `--deployers`, such as `gitlab:bob`, `bob=bob.pub` or `github:shop/web`.
import { basename } from 'node:path';
import { UsageError } from '../exit.ts';
import type { ForgeHost } from './hosts.ts';

/** An entry that describes a person. `name` is the person's name in the Project, and `isNamed` says that the entry states it. */
export type PersonEntry = { readonly text: string; readonly name: string; readonly isNamed: boolean } & (
  | { readonly kind: 'account'; readonly forge: ForgeHost; readonly username: string }
  | { readonly kind: 'file'; readonly file: string }
  | { readonly kind: 'email'; readonly email: string }
  | { readonly kind: 'login'; readonly subject: string }
);

/** One entry of a list. `listed` is a person or a group that the Project has, and `group` is a group of the login's provider. */
export type Member =
  | PersonEntry
  | { readonly kind: 'listed'; readonly name: string }
  | { readonly kind: 'group'; readonly group: string }
  | { readonly kind: 'project'; readonly forge: ForgeHost; readonly path: string };

const NAME = /^[a-z0-9](?:[a-z0-9._@-]{0,126}[a-z0-9])?$/;
const IN_FORGE = /^([a-z0-9][a-z0-9.-]*(?::\d{1,5})?):(\w[\w.-]*(?:\/[\w.-]+)*)$/i;
const EMAIL = /^[\w.%+'-]+@[a-z0-9-]+(?:\.[a-z0-9-]+)+$/i;
const FORMS = 'write gitlab:bob, github:bob, bob=bob.pub, or with a login bob@shop.example or group:NAME';

/** Turns any text into a name for a person or a group. The result is empty if the text has no ASCII letter or digit. */
export const nameFrom = (text: string): string =>
  text
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .slice(0, 100)
    .replace(/[^a-z0-9.]+/g, '-')
    .replace(/^[.-]+|[.-]+$/g, '');

/** The entry for an e-mail address. The person is named after the part before the `@`. */
export function emailEntry(text: string): PersonEntry | undefined {
  if (!EMAIL.test(text)) return undefined;
  const email = text.toLowerCase();
  return { kind: 'email', text, name: nameFrom(email.replace(/[+@].*/, '')), isNamed: false, email };
}

/** Parses the values of a flag, each a list with commas. @throws {UsageError} */
export function parseMembers(
  values: readonly string[],
  forgeOf: (prefix: string) => ForgeHost,
): readonly Member[] {
  return values.flatMap((value) => value.split(',')).map((text) => parseMember(text.trim(), forgeOf));
}

function parseMember(text: string, forgeOf: (prefix: string) => ForgeHost): Member {
  if (/^group:./.test(text)) return { kind: 'group', group: text.slice('group:'.length) };
  const [, name, source = text] = /^([^=]*)=(.+)$/.exec(text) ?? [];
  const member = parseSource(source, forgeOf);
  if (name === undefined) {
    if (member !== undefined) return member;
    if (NAME.test(text)) return { kind: 'listed', name: text };
    throw new UsageError(`${JSON.stringify(text)} names nobody`, FORMS);
  }
  if (!NAME.test(name))
    throw new UsageError(
      `${JSON.stringify(name)} cannot be the name of a person`,
      'use lower-case letters, digits, dots and hyphens',
    );
  if (member === undefined) return { kind: 'file', text, name, isNamed: true, file: source };
  if (member.kind !== 'project') return { ...member, text, name, isNamed: true };
  throw new UsageError(`project ${JSON.stringify(source)} cannot have a name`, `leave out "${name}="`);
}

function parseSource(
  text: string,
  forgeOf: (prefix: string) => ForgeHost,
): PersonEntry | Extract<Member, { kind: 'project' }> | undefined {
  if (/^login:./.test(text))
    return { kind: 'login', text, name: '', isNamed: false, subject: text.slice('login:'.length) };
  const [, prefix, path] = IN_FORGE.exec(text) ?? [];
  if (prefix !== undefined && path !== undefined) {
    const forge = forgeOf(prefix.toLowerCase());
    if (path.includes('/')) return { kind: 'project', forge, path };
    const username = path.toLowerCase();
    return { kind: 'account', text, name: nameFrom(username), isNamed: false, forge, username };
  }
  if (!text.endsWith('.pub')) return emailEntry(text);
  return { kind: 'file', text, name: nameFrom(basename(text, '.pub')), isNamed: false, file: text };
}
