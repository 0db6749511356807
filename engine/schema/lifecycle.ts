// SPDX-License-Identifier: Apache-2.0
// Checks that the cluster's version of Kubernetes serves an object's kind and API version, and reports removed, deprecated and misspelt
// ones.
import { nearest } from './suggest.ts';
import { goneKind, groupOf, type KindLifecycle, kindOf, kindsOfGroup } from './table.ts';

/** A fault of a kind or its API version in one version of Kubernetes. */
export interface KindFault {
  readonly rule: 'schema.version' | 'schema.kind';
  readonly result: 'fail' | 'warn';
  readonly message: string;
  readonly remedy?: string;
  /** RFC 6901 pointer to the field with the fault. */
  readonly path: '/apiVersion' | '/kind';
}

/**
 * Checks whether Kubernetes 1.`minor` serves a kind. A removed kind fails, and so does a kind that is too new or that its built-in group does
 * not have. A deprecated kind warns. Returns undefined for served kinds, and for groups that are not built in.
 */
export function kindFaultOf(apiVersion: string, kind: string, minor: number): KindFault | undefined {
  const life = kindOf(apiVersion, kind) ?? goneKind(apiVersion, kind);
  if (life !== undefined) return servedIn(`${apiVersion} ${kind}`, life, minor);
  const others = kindsOfGroup(groupOf(apiVersion));
  return others.length === 0 ? undefined : unknownKind(apiVersion, kind, others);
}

/** The API versions in which Kubernetes 1.`minor` serves a built-in kind. */
export const servedVersions = (group: string, kind: string, minor: number): readonly string[] =>
  kindsOfGroup(group)
    .filter((one) => one.kind === kind && kindFaultOf(one.apiVersion, kind, minor)?.result !== 'fail')
    .map(({ apiVersion }) => apiVersion);

/** Compares the cluster's minor version with those that introduced, deprecated and removed the kind. 0 means unknown or never. */
function servedIn(name: string, life: KindLifecycle, minor: number): KindFault | undefined {
  const { introduced, deprecated, removed, replacement } = life;
  const remedy = replacement === '' ? {} : { remedy: `use ${replacement}` };
  const base = { rule: 'schema.version', path: '/apiVersion', ...remedy } as const;
  if (removed > 0 && minor >= removed)
    return { ...base, result: 'fail', message: `${name} was removed in Kubernetes 1.${removed}` };
  if (minor < introduced)
    return {
      ...base,
      result: 'fail',
      message: `${name} requires Kubernetes 1.${introduced}, but the check is for 1.${minor}`,
    };
  if (deprecated === 0 || minor < deprecated) return undefined;
  const end = removed > 0 ? ` and removed in 1.${removed}` : '';
  return { ...base, result: 'warn', message: `${name} is deprecated since Kubernetes 1.${deprecated}${end}` };
}

function unknownKind(
  apiVersion: string,
  kind: string,
  others: readonly { readonly apiVersion: string; readonly kind: string }[],
): KindFault {
  const elsewhere = others.filter((other) => other.kind === kind).map((other) => other.apiVersion);
  if (elsewhere.length > 0)
    return {
      rule: 'schema.kind',
      result: 'fail',
      message: `Kubernetes has no ${JSON.stringify(kind)} in ${JSON.stringify(apiVersion)}`,
      remedy: `use ${preferredApiVersion(elsewhere)}`,
      path: '/apiVersion',
    };
  const suggestion = nearest(kind, [...new Set(others.map((other) => other.kind))]);
  return {
    rule: 'schema.kind',
    result: 'fail',
    message: `Kubernetes has no kind ${JSON.stringify(kind)} in ${JSON.stringify(apiVersion)}`,
    ...(suggestion === undefined ? {} : { remedy: `did you mean ${JSON.stringify(suggestion)}?` }),
    path: '/kind',
  };
}

/** The preferred API version: stable before beta before alpha, then the latest. Empty if the list is empty. */
export function preferredApiVersion(apiVersions: readonly string[]): string {
  const rank = (apiVersion: string): number => {
    const [, major = '0', stage, number = '0'] = /v(\d+)(?:(alpha|beta)(\d+))?$/.exec(apiVersion) ?? [];
    const stages = { alpha: 1, beta: 2, stable: 3 } as const;
    const at = stage === 'alpha' || stage === 'beta' ? stages[stage] : stages.stable;
    return at * 1e6 + Number(major) * 1e3 + Number(number);
  };
  return [...apiVersions].sort((a, b) => rank(b) - rank(a))[0] ?? '';
}
