// SPDX-License-Identifier: Apache-2.0
// The settings of the Project about approved delivery: which objects may reach a protected environment, and through which users. An
// environment is protected if the webhook admits only objects that a signed record approves.
import type { Enforce } from '../evaluate/decide/enforcement.ts';
import type { OnCallSettings } from './on_call.ts';

/** A requirement for an admission: the rules must pass, or a record must have approved the object. */
type Requirement = 'policy' | 'record';

/** Changes that may be made to an approved object on its way into the cluster. */
export interface Mutations {
  /** Containers that may be added. `image` is a reference, or a pattern with one `*`. */
  readonly sidecars?: readonly { readonly name: string; readonly image: string }[];
  /** Keys of labels, or patterns with `*`. */
  readonly labels?: readonly string[];
  readonly annotations?: readonly string[];
  /** RFC 6901 pointers below which anything may change. A segment `*` stands for any key or element. */
  readonly paths?: readonly string[];
}

/** A program that applies objects. */
export type Tool = 'flux' | 'argo-cd' | 'helm' | 'kubectl';

/** An expected deliverer. Anybody may apply approved objects, but only a listed deliverer may add its tools' labels and annotations. */
export interface Deliverer {
  readonly name: string;
  readonly tools?: readonly Tool[];
  /** Exact user names. Default for Flux and Argo CD: the service accounts of their standard installation. */
  readonly users?: readonly string[];
  /** Exact groups. */
  readonly groups?: readonly string[];
  /** Default: all environments. */
  readonly environments?: readonly string[];
  readonly mutations?: Mutations;
  /** Whether the deliverer may apply an earlier set again although nobody has signed a rollback. Default: false. */
  readonly rollback?: boolean;
}

/** Writes of an operator that need no record. */
export interface DerivedWrites {
  readonly user: string;
  /** Kinds such as `Secret` or `apps/Deployment`. */
  readonly kinds: readonly string[];
  /** The kind of the owner that the object must have, such as `cert-manager.io/Certificate`. */
  readonly owner?: string;
  /** The only pointers that an update may change. With `paths`, the operator may neither create nor delete. */
  readonly paths?: readonly string[];
  /** The field manager under which it writes a `caBundle`. Default: the name of the user or service account, or some of its words. */
  readonly manager?: string;
  /** Default: all environments. */
  readonly environments?: readonly string[];
}

/** A registry, folder or ledger that the webhook polls for change bundles and signed statements. */
export type RecordSource = (
  | { readonly oci: string }
  | { readonly folder: string }
  | { readonly ledger: string }
) & {
  /** The pause between two polls, such as `10s`. Default: `3s`. */
  readonly every?: string;
  /** How long the source may fail before no new set starts, such as `30m`. Default: `5m`. */
  readonly mayFailFor?: string;
};

/** A cluster by its name and the uid of its namespace kube-system. */
interface EnrolledCluster {
  readonly name: string;
  readonly uid: string;
}

/** The keys of the Project about delivery. */
export interface ProjectDelivery extends OnCallSettings {
  readonly deliverers?: readonly Deliverer[];
  readonly derived?: readonly DerivedWrites[];
  readonly recordSources?: readonly RecordSource[];
  readonly clusters?: readonly EnrolledCluster[];
  /** Names under `trust.keys`: earlier keys of the webhook, whose statements about applied sets still count. */
  readonly webhookKeys?: readonly string[];
}

/** The keys of an environment about delivery. */
export interface EnvironmentDelivery extends OnCallSettings {
  /** What an object needs to be admitted. Default: `[policy]`, so passing the rules is enough. */
  readonly require?: readonly Requirement[];
  /** Whether a missing record denies, warns or is only audited. Default: `deny`, whatever the environment's `enforce` says. */
  readonly enforceRecord?: Enforce;
  /** The changes that mutating webhooks of the cluster may make. They are allowed for every deliverer. */
  readonly mutations?: Mutations;
  /** `deny` refuses new sets of version 1, which let go of every object that they drop. Default: `allow`. */
  readonly implicitDeletes?: 'allow' | 'deny';
  /** How long after it was replaced a set may be rolled back to, such as `30d`. Default: `90d`. `0d` allows no rollback. */
  readonly rollback?: { readonly within: string };
  /** Digests of earlier settings, Projects and policies. A set that was checked under them may still start until the day `until` (UTC). */
  readonly grace?: readonly { readonly digest: string; readonly until: string }[];
  /** The people who may reinstate sets (put them in force again in a rebuilt cluster), and how many of them must sign. */
  readonly reinstate?: { readonly from: readonly string[]; readonly quorum?: number };
  /** How long after its first object a set may be incomplete before it counts as partial, such as `5m`. Default: `10m`. */
  readonly completeWithin?: string;
}

/** Whether only approved objects may reach an environment. */
export const isProtected = ({ require }: EnvironmentDelivery): boolean =>
  require?.includes('record') === true;

const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** The milliseconds of a duration that the schema has checked, such as `10m`. */
export const durationMs = (text: string): number =>
  Number(text.slice(0, -1)) * (UNIT_MS[text.slice(-1)] ?? 0);

interface StartSettings {
  readonly name?: string;
  readonly tier: string;
  readonly startWithin?: string;
}

const PRODUCTION_SECONDS = 8 * 3600;
const MOST_SECONDS = 7 * 86_400;

/** How many seconds after an allow the set may first be applied. Default: eight hours in production, otherwise seven days. */
export function startSeconds({ tier, startWithin }: StartSettings): number {
  if (startWithin === undefined) return tier === 'production' ? PRODUCTION_SECONDS : MOST_SECONDS;
  return Math.min(durationMs(startWithin) / 1000, MOST_SECONDS);
}
