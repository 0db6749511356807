// SPDX-License-Identifier: Apache-2.0
// The type of the Project. It has a file of its own, so that project.ts can import the files that check and expand a Project.
import type { JsonValue } from '../manifest/index.ts';
import type { RegoVersion } from '../policy/sources.ts';
import type { RegoLimits } from '../rego/limits.ts';
import type { ProjectDelivery } from './delivery.ts';
import type { Exemption } from './exemptions.ts';
import type { Forge, LoginRule, Person, WaiverRule } from './people.ts';
import type {
  CustomKind,
  Environment,
  InventorySettings,
  LedgerSettings,
  ProjectIssuer,
  Registry,
} from './sections.ts';
import type { UiSettings } from './ui.ts';

/** The file `countersign.yaml`. Paths in it are relative to its own folder. */
export interface Project extends ProjectDelivery {
  readonly environments: readonly Environment[];
  /** The environments of other clusters, which `projectIn` has removed from `environments`. It is no key of the file. */
  readonly elsewhere?: readonly Environment[];
  /** What the webhook does with objects that belong to no environment. Default: `deny`. */
  readonly unmapped: 'deny' | 'warn' | 'allow';
  readonly exemptions?: readonly Exemption[];
  readonly inventory?: InventorySettings;
  /** The scope of custom kinds whose CustomResourceDefinitions are not available. */
  readonly customKinds?: readonly CustomKind[];
  readonly policies: readonly {
    readonly path: string;
    /** The path as the file writes it. Set once `path` has been resolved; it is no key of the file. */
    readonly name?: string;
    /** The Rego packages of Conftest rules, or globs such as `team.*`. These are not Kubernetes namespaces. Default: `main`. */
    readonly namespaces?: readonly string[];
    /** The Rego version of files that do not set their own. The manifest of a policy bundle can set it. */
    readonly regoVersion?: RegoVersion;
    /** The parameters of this policy's rules, by rule code. */
    readonly parameters?: Readonly<Record<string, unknown>>;
    /** Files whose keys become the document under `data` of this policy. */
    readonly data?: readonly string[];
  }[];
  /** Patterns of files and folders that `check` leaves out when it searches a folder. Relative to the folder of the Project. */
  readonly exclude?: readonly string[];
  /** Whether a failing builtin is an error in Conftest rules too. In native rules it always is. */
  readonly strictErrors?: boolean;
  readonly issuers?: readonly ProjectIssuer[];
  /** Whose signatures count, written as in a trust file: public keys, keyless signers of images, and transparency logs. */
  readonly trust?: {
    readonly keys?: readonly JsonValue[];
    readonly identities?: readonly JsonValue[];
    readonly logs?: readonly JsonValue[];
  };
  /** The server, or one for each cluster. `trust`, `webhookKeys` and `recordSources` of a loaded Project include what it stands for. */
  readonly server?: ServerSettings | readonly ServerSettings[];
  readonly registries?: readonly Registry[];
  readonly ledger?: LedgerSettings;
  /** Whether inputs are stored beside the ledger for `replay`. Default: `keep`. */
  readonly inputs?: 'keep' | 'none';
  readonly people?: readonly Person[];
  /** The folder of the statements that people have signed, such as approvals and waivers. */
  readonly statements?: { readonly directory: string };
  readonly waivers?: WaiverRule;
  readonly login?: LoginRule;
  /** The roles in the web UI. */
  readonly ui?: UiSettings;
  /** The forges that approvals are imported from. */
  readonly forges?: readonly Forge[];
  /** Limits for one evaluation of a policy that differ from the defaults. */
  readonly limits?: Partial<RegoLimits>;
  /** The files that `include` has matched, from the working folder. Absent without `include` and `minimums`; it is no key of the file. */
  readonly teamFiles?: readonly string[];
  /** SHA-256 (hex) of the Project's canonical JSON, with plain environments in the place of `include` and `minimums`. */
  readonly digest: string;
  /** SHA-256 (hex) of the settings that affect each environment, by its name. Without it, approvals and records bind `digest`. */
  readonly settingsDigests?: Readonly<Record<string, string>>;
}

/** The server of one cluster. It has a `url`, a `service`, or both. */
export interface ServerSettings {
  /** The cluster, as environments name it. Absent: the server of all environments without a server of their own. */
  readonly cluster?: string;
  /** The uid of the cluster's namespace `kube-system`. Commands touch no other cluster. */
  readonly uid?: string;
  /** The public address. Without it, commands use a port-forward to `service`. */
  readonly url?: string;
  /** The Service, as `NAMESPACE/NAME`. */
  readonly service?: string;
  /** The CA of its certificate, as PEM. Absent: the CAs of the system. */
  readonly ca?: string;
  /** The public key that signs its records, as PEM. */
  readonly key: string;
  /** Its ledger, written as an entry of `trust.logs`. */
  readonly log: JsonValue;
}
