// SPDX-License-Identifier: Apache-2.0
// Stands in for values that only the cluster or a secret store knows, and decides where such a value is harmless. It is harmless in free
// text, names, hosts and credentials. Anywhere else it could change what rules look at, so its part is not fully checked.
import { type Document, isObject, type JsonValue } from '../../manifest/index.ts';

/** Replaces unknown text. It is valid as a DNS label and as base64, and can be found again in the rendered objects. */
export const STAND_IN = 'unknowntocountersign';

/** What a plan does not know. */
export interface Unknown {
  /** The objects with these values, such as `Secret "cluster-secrets"`. */
  readonly objects: readonly string[];
  /** The variables of a Kustomization that are set to an unknown value. */
  readonly variables?: readonly string[];
  /** Set if the keys of an object are unknown too. That object may set any variable but these. */
  readonly allBut?: readonly string[];
}

/** The keys on the way to a value, without the indexes of lists. */
type Keys = readonly string[];

/** Fields in which everything is free text. */
const TEXTS = /^(?:env|extraEnv|envVars|extraEnvVars|args|extraArgs|data|stringData|\w*annotations)$/i;
/** The ends of the keys of names, hosts, addresses, credentials and sizes of volumes. */
const HARMLESS =
  /(?:^name|hosts?|hostnames?|dnsNames?|dnsZones|clusterName|href|commonName|domains?|domainFilters|fqdn|urls?|uri|endpoint|server|issuer|email|user|username|password|token|secret|secretName|key|clientId|timezone|schedule|loadBalancerIP|storage|capacity|storageClass|storageClassName|accessModes)$/i;
/** Keys that decide what runs and with which rights. Nothing at or below them is harmless. */
const DECIDING =
  /image|registry|repository|security|privileg|apparmor|seccomp|role|subject|rbac|serviceaccount|hostpath|sourceRef|chart|fluxcd\.io|argoproj\.io|helm\.sh|countersign/i;

export const isText = (keys: Keys): boolean => keys.some((key) => TEXTS.test(key));

export function isHarmless(keys: Keys): boolean {
  // The names of environment variables and of entries of data decide nothing, unlike those of annotations.
  const end = keys.findIndex((key) => TEXTS.test(key) && !/annotations$/i.test(key));
  const fields = end < 0 ? keys : keys.slice(0, end);
  return !fields.some((key) => DECIDING.test(key)) && (isText(keys) || HARMLESS.test(keys.at(-1) ?? ''));
}

/** Whether a value is one of a Secret, which neither rules nor digests see. */
export const isSecretValue = ({ id }: Document, [first]: Keys): boolean =>
  id?.apiVersion === 'v1' && id.kind === 'Secret' && (first === 'data' || first === 'stringData');

/** Every text in a value, with its keys. A key is a text too, and has the empty key below its map. */
export function* textsIn(value: JsonValue, keys: Keys = []): Generator<{ keys: Keys; text: string }> {
  if (typeof value === 'string') yield { keys, text: value };
  else if (Array.isArray(value)) for (const item of value) yield* textsIn(item, keys);
  else if (isObject(value))
    for (const [key, item] of Object.entries(value)) {
      yield { keys: [...keys, ''], text: key };
      yield* textsIn(item, [...keys, key]);
    }
}

/** Values for fields that take no free text, so that the stand-in causes no finding of its own. */
const TYPED: readonly (readonly [key: RegExp, value: string])[] = [
  [/^(?:enabled|create|privileged|allow[A-Z]\w*|host(?:Network|PID|IPC))$/, 'false'],
  [/^(?:runAsNonRoot|readOnlyRootFilesystem)$/, 'true'],
  [/(?:memory|storage|size|capacity)$/i, '1Gi'],
  [/(?:replicas|count|cpu|port|seconds|runAsUser|Group|instances)$/i, '1'],
  [/^ips?$|IPs?$/, '192.0.2.1'],
  [/cidrs?$/i, '192.0.2.0/24'],
  [/^accessModes$/, 'ReadWriteOnce'],
  [/^schedule$/, '0 0 * * *'],
];

export const standInFor = (keys: Keys): string =>
  TYPED.find(([key]) => key.test(keys.at(-1) ?? ''))?.[1] ?? STAND_IN;
