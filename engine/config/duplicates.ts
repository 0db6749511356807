// SPDX-License-Identifier: Apache-2.0
// Finds settings of the Project that repeat or contradict each other, such as one namespace in two environments.
import { areCrossing } from './names.ts';
import type { SchemaFault } from './schema.ts';
import type { CustomKind, Environment, ProjectIssuer } from './sections.ts';

/** Finds settings that are declared twice. Otherwise their order would decide which one applies. */
export function declaredTwice({
  issuers = [],
  customKinds = [],
  environments = [],
}: {
  readonly issuers?: readonly ProjectIssuer[];
  readonly customKinds?: readonly CustomKind[];
  readonly environments?: readonly Environment[];
}): readonly SchemaFault[] {
  const kinds = customKinds.map(({ group, kind }) => `${group}/${kind}`);
  const rivalsOf = rivalsIn(environments);
  return [
    ...environments.flatMap((environment, index) =>
      faultsOf(environment, rivalsOf(environment, index)).map(({ message, field }) => ({
        message,
        pointer: `/environments/${index}/${field}`,
      })),
    ),
    ...environments.flatMap(({ attestations }, index) =>
      attestations?.trustedRoot === undefined || attestations.tuf === undefined
        ? []
        : [
            {
              message: 'the trusted root is set twice: under trustedRoot and under tuf',
              pointer: `/environments/${index}/attestations/tuf`,
            },
          ],
    ),
    ...repeated(kinds).map(({ value, index }) => ({
      message: `the scope of ${JSON.stringify(value)} is set twice`,
      pointer: `/customKinds/${index}`,
    })),
    ...(['name', 'issuer'] as const).flatMap((field) =>
      repeated(issuers.map((issuer) => issuer[field])).map(({ value, index }) => ({
        message: `${field} ${JSON.stringify(value)} of an issuer is declared twice`,
        pointer: `/issuers/${index}/${field}`,
      })),
    ),
  ];
}

/**
 * Returns a function that gives the earlier environments with which one can conflict, so that not every pair is compared. Two patterns
 * cross only if one has the shorter prefix and the other has the shorter suffix, as `shop-*` and `*-test` do.
 */
function rivalsIn(all: readonly Environment[]): (one: Environment, index: number) => readonly Environment[] {
  const beginnings = (start: string): readonly string[] => Array.from(start, (_, end) => start.slice(0, end));
  const keysOf = (
    { name, clusterScoped, namespaces = [] }: Environment,
    isSought: boolean,
  ): readonly string[] => [
    `name ${name}`,
    ...(clusterScoped === true ? ['cluster'] : []),
    ...namespaces.flatMap((namespace) => {
      const [start = '', end] = namespace.split('*');
      if (end === undefined) return `is ${namespace}`;
      const [own, shorter] = isSought ? ['longer', 'ends'] : ['ends', 'longer'];
      const hasEnd = end !== '';
      return [
        `is ${namespace}`,
        ...(hasEnd ? [`${own} ${start}`] : []),
        ...beginnings(start).map((one) => `${shorter} ${one}`),
      ];
    }),
  ];
  const entries = all.flatMap((one, index) => keysOf(one, false).map((key) => ({ key, index })));
  const byKey = Map.groupBy(entries, ({ key }) => key);
  return (one, index) =>
    [...new Set(keysOf(one, true).flatMap((key) => (byKey.get(key) ?? []).map((entry) => entry.index)))]
      .filter((other) => other < index)
      .sort((a, b) => a - b)
      .flatMap((other) => all[other] ?? []);
}

/** Finds settings of an environment that repeat its own, or those of an earlier environment that may be in the same cluster. */
function faultsOf(
  { name, cluster, clusterScoped, packs = [], namespaces = [] }: Environment,
  earlier: readonly Environment[],
): readonly { readonly message: string; readonly field: string }[] {
  // An environment without `cluster` applies to every cluster.
  const nearby = earlier.filter(
    (other) => cluster === undefined || other.cluster === undefined || other.cluster === cluster,
  );
  const taker = clusterScoped === true ? nearby.find((other) => other.clusterScoped === true) : undefined;
  return [
    ...(earlier.some((other) => other.name === name)
      ? [{ message: `environment ${JSON.stringify(name)} is declared twice`, field: 'name' }]
      : []),
    ...(taker === undefined
      ? []
      : [
          {
            message: `cluster-scoped objects already belong to environment ${JSON.stringify(taker.name)}`,
            field: 'clusterScoped',
          },
        ]),
    ...repeated(packs.map((pack) => `${pack.name}@${pack.version ?? 1}`)).map(({ index }) => ({
      message: `pack ${JSON.stringify(packs[index]?.name)} is listed twice`,
      field: `packs/${index}/name`,
    })),
    ...namespaces.flatMap((namespace, index) => {
      const owner = namespaces.indexOf(namespace) < index ? name : ownerOf(namespace, nearby);
      const message = `namespace ${JSON.stringify(namespace)} already belongs to environment ${JSON.stringify(owner)}`;
      return owner === undefined ? [] : [{ message, field: `namespaces/${index}` }];
    }),
    // Two patterns cross if they overlap and neither is more specific, as `shop-*` and `*-test` do for `shop-test`.
    ...namespaces.flatMap((pattern, index) =>
      nearby.flatMap((other) =>
        (other.namespaces ?? [])
          .filter((theirs) => areCrossing(pattern, theirs))
          .map((theirs) => ({
            message: `a namespace can fit both ${JSON.stringify(pattern)} and ${JSON.stringify(theirs)} of environment ${JSON.stringify(other.name)}`,
            field: `namespaces/${index}`,
          })),
      ),
    ),
  ];
}

const ownerOf = (namespace: string, environments: readonly Environment[]): string | undefined =>
  environments.find(({ namespaces }) => namespaces?.includes(namespace) === true)?.name;

const repeated = (values: readonly string[]): readonly { readonly value: string; readonly index: number }[] =>
  values.flatMap((value, index) => (values.indexOf(value) === index ? [] : [{ value, index }]));
