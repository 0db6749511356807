// SPDX-License-Identifier: Apache-2.0
// The types of the sections of the Project (`countersign.yaml`). project.schema.json validates them, and project.ts reads the file.
import type { Enforce, Enforcements } from '../evaluate/decide/enforcement.ts';
import type { Severity } from '../evaluate/decide/finding.ts';
import type { JsonObject } from '../manifest/document.ts';
import type { EnvironmentDelivery } from './delivery.ts';
import type { ApprovalRule, BreakGlassRule } from './people.ts';
import type { EnvironmentProcess } from './process.ts';
import type { EnvironmentValues } from './values.ts';

/** Which attestations are fetched. They must be signed by a signer that is trusted for `provenance` in this environment. */
export interface Attestations {
  /** Images below these prefixes (`host[:port][/path]`) are looked up. No other registry is contacted. */
  readonly registries: readonly string[];
  /** Predicate types that are fetched. Attestations of other types are ignored. */
  readonly types: readonly string[];
  /** File of a Sigstore trusted root. Without `trustedRoot` and `tuf`, no certificate and no log is trusted. */
  readonly trustedRoot?: string;
  /** Fetches the trusted root with The Update Framework, instead of reading it from a file. */
  readonly tuf?: TufSource;
  /** Whether each signature must be in a trusted log. Default: true. */
  readonly log?: boolean;
  /** With `live`, an admission waits for the registry. With `prepared` (default), it is refused until the attestations have been fetched. */
  readonly fetch?: 'prepared' | 'live';
}

/** A TUF repository with the trusted root of a Sigstore instance. Without a mirror it is the public-good instance. */
interface TufSource {
  readonly mirror?: string;
  /** File with the first root metadata. It requires a mirror, and a mirror of a private instance requires it. */
  readonly root?: string;
  /** Fetches nothing. The last valid root, or the root that is part of Countersign, is used until its metadata expires. */
  readonly offline?: boolean;
}

/** Connection settings for one registry. */
export interface Registry {
  /** Exact host, with the port if it has one. */
  readonly host: string;
  /** Mirrors (`host[:port][/prefix]`) that are asked for attestations first, in this order. */
  readonly mirrors?: readonly string[];
  /** Whether only the mirrors are asked and never the registry itself. */
  readonly mirrorsOnly?: boolean;
  /** File of certificates (PEM). Only these are trusted for the TLS connection to this registry. */
  readonly certificates?: string;
  /** Whether the registry and its `tokenServices` may have private addresses. */
  readonly private?: boolean;
  /** Other hosts that issue tokens for this registry and may receive its credentials. Each is an exact host, with the port if it has one. */
  readonly tokenServices?: readonly string[];
}

/** The scope of a custom kind, as in its CustomResourceDefinition. */
export interface CustomKind {
  readonly group: string;
  readonly kind: string;
  readonly scope: 'Namespaced' | 'Cluster';
}

/** A trusted issuer of id tokens. */
export interface ProjectIssuer {
  readonly name: string;
  /** The value of `iss` in its tokens, compared as text. */
  readonly issuer: string;
  /** The audience that its tokens must have. */
  readonly audience: string;
  /** The kind of issuer. It determines how claims about a job are read. */
  readonly kind: 'gitlab' | 'github' | 'generic';
  /** The public keys: a file, or a URL that publishes them. With `private`, the host of the URL may have a private address. Absent: found by discovery. */
  readonly jwks?: { readonly file: string } | { readonly url: string; readonly private?: boolean };
}

/** The ledger. It is stored in a folder, or in a database that several servers share. The key is always in the folder. */
export interface LedgerSettings {
  readonly directory: string;
  /** `postgres://…` */
  readonly url?: string;
  /**
   * What happens if the ledger cannot commit a record: `deny` (default) refuses the change, and `spool` stores the record in a local folder
   * (the spool) until the ledger works again.
   */
  readonly onFailure?: 'deny' | 'spool';
  /** The folder of the spool. Default: the folder of the ledger. */
  readonly spool?: string;
  readonly publish?: readonly PublishTo[];
  /** How many days the ledger file holds a record before it moves to a part (a separate file of old records), such as `30d` (default). */
  readonly closeAfter?: string;
  /** Where closed parts are archived. Default: they stay in the state folder. */
  readonly archive?: ArchiveIn;
  /** Which records are removed. Default: none. */
  readonly retention?: readonly RetentionRule[];
  /** Which records are kept in spite of `retention`. */
  readonly holds?: readonly LegalHold[];
}

/** A folder, or a bucket with a prefix in an object store. */
export type ArchiveIn =
  | { readonly folder: string }
  | { readonly s3: string; readonly endpoint?: string; readonly region?: string };

/** Removes the records of an environment after some days, such as `90d`. `*` means all records. */
interface RetentionRule {
  readonly environment: string;
  readonly keep: string;
}

/** Keeps records of an environment, or of all, between two days, both inclusive. */
interface LegalHold {
  readonly reason: string;
  readonly environment?: string;
  readonly from?: string;
  readonly to?: string;
}

/**
 * Where checkpoints of the ledger are published: a file, a folder of tiles, a Git clone, an HTTP endpoint, a C2SP witness with its verifier
 * key, or a timestamp authority with the folder for its timestamps.
 */
type PublishTo =
  | { readonly file: string }
  | { readonly tiles: string }
  | { readonly git: string }
  | { readonly http: string }
  | { readonly timestamp: string; readonly directory: string }
  | { readonly witness: string; readonly key: string };

/** A label selector of Kubernetes. All of its conditions must hold. */
export interface LabelSelector {
  readonly matchLabels?: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly {
    readonly key: string;
    readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
    readonly values?: readonly string[];
  }[];
}

/** The objects of the cluster that rules see as `data.inventory`. */
export interface InventorySettings {
  readonly kinds: readonly { readonly apiVersion: string; readonly kind: string }[];
  /** How old the inventory may be, such as `90s`, `5m` or `1h`. Default: `2m`. */
  readonly maxAge?: string;
}

/** A person or a group, or the jobs of a project in GitLab or GitHub. `issuer` is a name under `issuers`. */
export type Deployer = string | { readonly issuer: string; readonly project: string };

/** A deployment target and its requirements. */
export interface Environment extends EnvironmentDelivery, EnvironmentProcess {
  readonly name: string;
  readonly tier: 'production' | 'staging' | 'testing' | 'development' | 'other';
  /** The cluster of its namespaces. Absent: any cluster. */
  readonly cluster?: string;
  /** Names of namespaces, or patterns with one `*`. */
  readonly namespaces?: readonly string[];
  /** Further namespaces, by their labels. */
  readonly namespaceSelector?: LabelSelector;
  /** Further namespaces, from the key `namespaces` of a ConfigMap. */
  readonly namespacesFrom?: { readonly configMap: { readonly namespace: string; readonly name: string } };
  /** The version of Kubernetes in this environment, such as `1.34`. It determines which API versions exist. */
  readonly kubernetes?: string;
  /**
   * Whether `check --against` may turn failures that the earlier manifests had too into warnings. Default: `deny`, because the person who
   * runs the check chooses those manifests.
   */
  readonly against?: 'allow' | 'deny';
  /** File of accepted findings. They warn in a `check` that records nothing. Absent: every failure blocks. */
  readonly accepted?: string;
  /** Whether objects without a namespace belong here. They affect every namespace, so only one environment can have this. */
  readonly clusterScoped?: boolean;
  readonly packs?: readonly {
    readonly name: string;
    /** The version of the pack. Absent: the first one, so that a Project keeps its rules. */
    readonly version?: number;
    readonly parameters?: Readonly<Record<string, unknown>>;
    /** Overrides `enforce` of the environment for the rules of this pack. */
    readonly enforce?: Enforce;
  }[];
  /** How strictly rules are enforced. Default: `deny`. */
  readonly enforce?: Enforce;
  /** Overrides `enforce` of the environment and its packs for single rules. */
  readonly rules?: Enforcements;
  /** With `warn`, an update is denied only for the findings that it adds. Default: `deny`. */
  readonly existing?: 'warn' | 'deny';
  /** The severity from which denials of rules block. Below it they warn. Absent: all of them block. */
  readonly failOn?: Severity;
  /** The folders, files and patterns that a check without a path reads for this environment. */
  readonly paths?: readonly string[];
  /** The names of all environments, in one list that they share. Set in a loaded Project beside `paths`; it is no key of the file. */
  readonly siblings?: readonly string[];
  /** `production` for `pay/production`. Set in a loaded Project with teams, to find `values-production.yaml`; it is no key of the file. */
  readonly shortName?: string;
  /** Set if `review/*` was found as `review/42`; it is no key of the file. */
  readonly instance?: { readonly name: string; readonly namespace?: string };
  /** Files of Helm values for charts that are checked for this environment. Files of `--values` override them. */
  readonly values?: EnvironmentValues;
  /** API versions that charts see in addition to those of Kubernetes, such as `monitoring.coreos.com/v1`. */
  readonly apiVersions?: readonly string[];
  /** The items of an ApplicationSet's generators that ask a cluster or a service, by `KIND` or `SET/KIND`. */
  readonly generators?: Readonly<Record<string, readonly JsonObject[]>>;
  /** How long after an allow its set may be applied for the first time: `30m`, `8h` or `7d` (the maximum). */
  readonly startWithin?: string;
  /** How many years the stored inputs of this environment are kept. Absent: for ever. */
  readonly keepYears?: number;
  /** Whether stored inputs of this environment are never deleted, whatever their age. */
  readonly legalHold?: boolean;
  /** The approvals that each set of objects requires. */
  readonly approvals?: readonly ApprovalRule[];
  /** With `verified` (default), the person who requests a change must prove who they are. With `asserted`, a flag may name them. */
  readonly requester?: 'verified' | 'asserted';
  /**
   * The callers that may send objects to a server's check: with `verified` (default) only those with an id token of one of `issuers`, with
   * `any` everybody.
   */
  readonly callers?: 'verified' | 'any';
  /** Who may ask a server for a change. Absent: everybody whom the server can identify. */
  readonly deployers?: readonly Deployer[];
  readonly breakGlass?: BreakGlassRule;
  /** The attestations that are fetched for images. Absent: none, and rules see no claims. */
  readonly attestations?: Attestations;
}
