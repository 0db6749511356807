// SPDX-License-Identifier: Apache-2.0
// The public types of the library's `check`, `verifyRecord` and `openServer`. This file imports only self-contained types, so that the
// package ships few declaration files.
import type { Operation, Phase, Verdict } from '../engine/evaluate/decide/decision.ts';
import type { FindingResult, Severity } from '../engine/evaluate/decide/finding.ts';

/** A file, folder, chart or overlay by its path, or the text of a file with the name that findings call it by. */
export type Manifest = string | { readonly name: string; readonly content: string | Uint8Array };

/** The clock, environment variables and output of a call. The library does not take them from the process. */
export interface Surroundings {
  /** The clock. Default: the time of the machine. */
  readonly now?: () => Date;
  /**
   * Environment variables, for credentials of registries and for the cache of policies and renderings. Default: none, so that nothing around the
   * program changes a result. Pass `process.env` to act as the command does. If no proxy variable is among them, those of the process count.
   */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Receives notes and warnings, such as assumptions that were made. Default: they are dropped. */
  readonly onNote?: (text: string) => void;
}

/** The policies to apply, in addition to those of the Project's environment. */
export interface PolicyOptions {
  /** The path of a Project (`countersign.yaml`). Default: none, even if there is one in the working folder. */
  readonly project?: string;
  /** Folders, files and policy bundles. Without these and without a Project, the pack `baseline` applies. */
  readonly policies?: readonly string[];
  /** Shipped packs, as `NAME` for the newest version or `NAME@VERSION`. They replace the default pack, and add to those of an environment. */
  readonly packs?: readonly string[];
  /** The packages of Conftest rules. Default: `main`. */
  readonly policyNamespaces?: readonly string[] | 'all';
  /** Files of parameters by rule, in JSON or YAML. */
  readonly parameters?: readonly string[];
  /** Files whose keys become the document under `data`, in JSON or YAML. */
  readonly data?: readonly string[];
  /** Whether a builtin that fails is an error in Conftest rules too. In native rules it always is. */
  readonly strictErrors?: boolean;
  /**
   * The state folder, which stores the versions of the policy bundles that were used. Default: the ledger folder of the Project, or
   * `.countersign`.
   */
  readonly state?: string;
}

/** The manifests to check, and the policies to apply. */
export interface CheckOptions extends PolicyOptions, Surroundings {
  readonly manifests: readonly Manifest[];
  /** The environment of the Project. It may be left out if the Project has only one. */
  readonly environment?: string;
  /** The namespace of objects that name none. Default: the only one of the environment, else `default`. */
  readonly namespace?: string;
  /** The requester of the change, and its authors. They cannot approve it. */
  readonly requester?: string;
  readonly authors?: readonly string[];
}

/** The record to verify, and the requirements for it. Nothing is fetched. */
export interface VerifyOptions {
  /** The record: the path of its file, or its bytes. */
  readonly record: string | Uint8Array;
  /**
   * The listing of the objects (`set.txt`): the path of its file, or its bytes. The record of a large change requires it. Default: the file
   * beside the record (`FILE.set.txt`).
   */
  readonly listing?: string | Uint8Array;
  /** The keys and logs that are trusted: the path of a trust file, or its bytes. */
  readonly trust: string | Uint8Array;
  /** The manifests that the record must cover, object by object. Default: they are not compared. */
  readonly manifests?: readonly Manifest[];
  /** The environment, namespace and cluster that the record must be for. */
  readonly environment?: string;
  readonly namespace?: string;
  readonly cluster?: string;
  /** The path of the Project that the record must have been decided under. */
  readonly project?: string;
  /** SHA-256 digests (hex) of policies that must have been evaluated. */
  readonly policyDigests?: readonly string[];
  /** When the objects are, or were, first applied. Default: now. */
  readonly at?: Date;
}

/** One check of a record and its result. */
export interface Check {
  readonly name: string;
  readonly holds: boolean;
  readonly detail: string;
}

/** The result of verifying a record. */
export interface Verification {
  /** True if every check holds. The record then allows exactly what the options describe. */
  readonly verified: boolean;
  /** Each check, in the order of `countersign verify record`. */
  readonly checks: readonly Check[];
  /** The decision in the record. Absent if its signature or its proof is invalid, or if its listing is missing. */
  readonly decided?: Decided;
}

interface Sha256 {
  readonly sha256: string;
}

/** The decision that a record states. docs/reference/records.md has all fields of a record. */
export interface Decided {
  readonly id: string;
  readonly phase: Phase;
  readonly verdict: Verdict;
  /** What an allow rests on: the rules alone (`policy`), a signed exception for a finding, or an emergency override. */
  readonly basis: 'policy' | 'waiver' | 'break-glass';
  readonly time: string;
  /** The latest time at which the objects may be applied for the first time. */
  readonly startBy?: string;
  readonly scope: {
    readonly environment?: string;
    readonly clusters?: readonly string[];
    readonly namespaces?: readonly string[];
    readonly operations: readonly Operation[];
  };
  /** The objects. An id is `<group>/<Kind>/<namespace>/<name>`. */
  readonly set: {
    readonly digest: Sha256;
    readonly objects: readonly {
      readonly id: string;
      /** Absent for a large change. */
      readonly apiVersion?: string;
      readonly digest: Sha256;
    }[];
  };
  readonly findings: readonly {
    readonly rule: string;
    readonly result: FindingResult;
    readonly severity: Severity;
    readonly object: string;
  }[];
}

/** The settings of a webhook server. */
export interface ServerOptions extends PolicyOptions, Surroundings {
  /** The folder of key, ledger, CA and certificate. They are created on first use. */
  readonly state: string;
  /** The address to listen on. Default: `127.0.0.1`. */
  readonly host?: string;
  /** The port. Default: a free one. */
  readonly port?: number;
  /** The environment for every request. Default: the namespace of a request decides. */
  readonly environment?: string;
  /** The path of the private key (PEM) that signs records. Default: the key in the state folder. */
  readonly key?: string;
  /** Further host names in the certificate. */
  readonly names?: readonly string[];
  /** The number of threads that evaluate. Default: 1. */
  readonly threads?: number;
  /** Receives each event of the server's log. Default: events are dropped. */
  readonly onEvent?: (event: object) => void;
}

/** A running server. */
export interface Server {
  /** The address `https://host:port`. The webhook is at `/v1/admit`. */
  readonly url: string;
  /** The certificate (PEM) of the CA that issued the server's TLS certificate. */
  readonly ca: string;
  /** Answers open requests, and then closes everything. */
  close(): Promise<void>;
}
