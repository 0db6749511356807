// SPDX-License-Identifier: Apache-2.0
// The engine's basic types for manifests: a Source is a file or a rendered stream, and a Document is one object in it. This file also reads
// an object's identity, and recognises Countersign's own files among manifests.
import { EngineError, type Location } from '../error.ts';
import type { FileType } from './files/type.ts';

/** Any JSON value. An object may have the key `__proto__`, so only own fields may be read. */
export type JsonValue = null | boolean | number | string | readonly JsonValue[] | JsonObject;

export interface JsonObject {
  readonly [key: string]: JsonValue;
}

/** One file, standard input, or a rendered stream: the YAML that Helm or Kustomize printed. */
export interface Source {
  /** Set for a rendering that lacks some of the objects that will be deployed. */
  readonly isPartial?: true;
  /** The path as the user gave it, or `-`. */
  readonly name: string;
  readonly bytes: Uint8Array;
  /** The stream as Helm printed it, if `bytes` has placeholders for random values. Both have the same lines. */
  readonly printed?: Uint8Array;
  /** The files that produced the lines of a rendered stream, in order; absent for a file. */
  readonly origins?: readonly SourceOrigin[];
  /** The chart or overlay that a rendered stream was made from; absent for a file. */
  readonly rendering?: RenderedFrom;
  /** Set for a stream that is read only on the way to another one. Its names may still hold variables of Flux, such as `${HOST/./-}`. */
  readonly isDraft?: true;
  /** Set for the values of a chart that is not fetched. They are no part, and only findings about pods count in them. */
  readonly isValues?: true;
  /** Tells whether a line comes from a fetched chart. The last value of a repeated key counts there. */
  readonly mayRepeatKeysAt?: (line: number) => boolean;
  /** Set for the bare defaults of a chart that was also rendered with real values. Their faults only warn. */
  readonly isSpare?: true;
  /** Set for a fetched chart whose controller creates no test hooks. Their faults only warn. */
  readonly runsNoTests?: true;
  /** The Argo CD Applications that apply this file without rendering it. */
  readonly deliveredBy?: readonly Deliverer[];
  /** The namespace to which a release or an Application applies the objects that name none. */
  readonly destination?: string | undefined;
  /** The other paths of this file in the searched folder. A file with links is read only once. */
  readonly links?: readonly string[];
  /** Finds the lines that people edit, for a rendered stream. It renders again, so it is only called for findings. */
  readonly trace?: Trace;
  /** The place in the user's files that brings this content. A finding points there if no other line of the user decides it. */
  readonly referredAt?: Location;
  /** Set if the file was found in a folder that the user passed. Countersign skips its own files there. */
  readonly isFound?: true;
  /** The field `sops` that rendering has removed from each Secret that SOPS encrypted, by the JSON of the Secret's id. */
  readonly sops?: ReadonlyMap<string, JsonValue>;
  /** The JSON pointers of the values that a chart has made at random, by the JSON of each Secret's id. */
  readonly generated?: ReadonlyMap<string, readonly string[]>;
}

/** The chart or overlay behind a stream. */
interface RenderedFrom {
  readonly path: string;
  /** The values files of a chart. */
  readonly values: readonly string[];
  /** The GitOps objects that make Flux or Argo CD apply the stream. Several streams may hold the same one. */
  readonly deliveredBy?: readonly Deliverer[];
}

/** A GitOps object, such as `HelmRelease web`, and the file or stream that holds its manifest. */
export interface Deliverer {
  readonly object: string;
  readonly stream: Source;
}

/** A value of a rendered object, with its place in the stream. */
export interface TracedValue {
  readonly document: Document;
  /** RFC 6901 pointer inside the Document. */
  readonly pointer: string;
  readonly location: Location;
  /** The pointer of the field that a fix would set, which may be missing. The result then names its value and its `slot`. */
  readonly wanted?: string;
}

/** The place in a file at which a value is written, or can be added. */
export interface Slot {
  readonly file: string;
  /** A line of the YAML document. With `column`, the keys begin at the value in this position, and otherwise at the document. */
  readonly line: number;
  readonly column?: number;
  /** The keys may be missing, and may lead into YAML inside a text. */
  readonly keys: readonly string[];
}

export interface TracedLocation extends Location {
  readonly slot?: Slot;
  /** Set if `decidedBy` only refers to the text that has the value, as to a ConfigMap: that text, and the position in it. */
  readonly inText?: { readonly text: Slot; readonly line: number; readonly column: number };
}

/** Adds to a location the places in files of the repository that decide the value. It returns the same location if none is known. */
export type Trace = (traced: TracedValue) => Promise<TracedLocation>;

/** The file that produced the lines of a stream from `line` (1-based) up to the next origin. */
interface SourceOrigin {
  readonly line: number;
  readonly file: string;
}

/** The identity of a Kubernetes object. With `generateName`, `name` is that prefix; a missing name is empty. */
export interface ObjectId {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string;
  readonly name: string;
}

/** One object from a manifest, with its place. */
export interface Document {
  /** The object as UTF-8 JSON, with exact 64-bit integers. */
  readonly json: Uint8Array;
  /** The parsed JSON. Numbers beyond 2^53 are inexact, so only the identity and images are read from it. */
  readonly value: JsonValue;
  /** Undefined when the value is not an object with `apiVersion` and `kind`. */
  readonly id: ObjectId | undefined;
  readonly file: string;
  /** The path that a record states instead of `file`. Only set for a document that has no id, and so is identified by its file. */
  readonly recordedFile?: string;
  /** 1-based line of the file on which the YAML document begins; items of a List have the line of the List. */
  readonly line: number;
  /** Ordinal of the YAML document in its file, from 0, not counting empty ones. */
  readonly index: number;
  /** JSON pointer inside the YAML document: `''`, or `/items/3` for an item of a List. */
  readonly pointer: string;
  /** Byte range of the YAML document in its file; the whole file when absent. */
  readonly range?: readonly [start: number, end: number];
  /** Values that YAML 1.1 may read differently than the author meant; absent if there are none. */
  readonly remarks?: readonly Remark[];
  /** The `destination` of its Source, if the manifest names no namespace. */
  readonly destination?: string;
  /** Exact copies of this object in other rendered streams. Only this Document is evaluated. */
  readonly repeats?: readonly Document[];
  /** Set for a YAML or JSON file of a searched folder that holds no Kubernetes object. Only Conftest rules evaluate it. */
  readonly isOther?: true;
  /**
   * Set for a Dockerfile, CI workflow or similar file, which native rules (those in Countersign's own format) can evaluate. Nobody applies
   * it to a cluster, so the set of objects does not list it.
   */
  readonly fileType?: FileType;
  /** The metadata of SOPS that rendering has removed from this Secret. It is not applied, but native rules evaluate it. */
  readonly sops?: JsonValue;
  /** The JSON pointers of the values of this Secret that a chart has made at random. */
  readonly generated?: readonly string[];
  /** Set to replay a Secret, whose values are masked: why some of them were no credentials, by JSON pointer. */
  readonly harmless?: Readonly<Record<string, 'generated' | 'reference' | 'setting'>>;
  /** Set to replay a record whose rules saw no fragments (custom/fragments.ts) of this object. */
  readonly isReadWithoutFragments?: true;
  /** Set to replay an old record: the version of Countersign that wrote it denied every Secret that SOPS encrypted. */
  readonly isSopsDenied?: true;
  /** Set for a lazy Document (lazy.ts): each access to `json` and `value` may read the file again. Access them in file order. */
  readonly isHeld?: true;
  /**
   * Set to replay an old record as the version of Countersign that wrote it. That version searched no custom kinds for images, treated a
   * top-level list as one value, and did not handle values that SOPS encrypted.
   */
  readonly isReadAsBefore?: true;
}

/** A remark about one place in a valid Document. */
export interface Remark {
  /** RFC 6901 pointer inside the Document. */
  readonly pointer: string;
  readonly message: string;
  readonly hint: string;
}

export const isObject = (value: JsonValue | undefined): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The own field of an object; undefined for anything else. */
export const fieldOf = (value: JsonValue | undefined, key: string): JsonValue | undefined =>
  isObject(value) && Object.hasOwn(value, key) ? value[key] : undefined;

/** The own field if it is a non-empty string; otherwise undefined. */
export function textField(value: JsonValue | undefined, key: string): string | undefined {
  const text = fieldOf(value, key);
  return typeof text === 'string' && text !== '' ? text : undefined;
}

/** The identity of an object, or undefined for JSON that is not a Kubernetes object. */
export function idOf(value: JsonValue): ObjectId | undefined {
  const apiVersion = textField(value, 'apiVersion');
  const kind = textField(value, 'kind');
  if (apiVersion === undefined || kind === undefined) return undefined;
  const metadata = fieldOf(value, 'metadata');
  const namespace = textField(metadata, 'namespace');
  const name = textField(metadata, 'name') ?? textField(metadata, 'generateName') ?? '';
  return { apiVersion, kind, name, ...(namespace === undefined ? {} : { namespace }) };
}

/** Characters that could break or hide a part of a listing: control and format characters, lone surrogates, and all kinds of spaces. */
const PARTING = /[\p{Cc}\p{Cf}\p{Cs}\p{Z}]/u;
const PARTING_FIELD = /\/|[\p{Cc}\p{Cf}\p{Cs}\p{Z}]/u;
/**
 * The same for a name, except the plain space, which Kubernetes allows in names of RBAC. The name is the last field of its line, so a space
 * is harmless.
 */
const PARTING_NAME = /\/|[\p{Cc}\p{Cf}\p{Cs}]|(?! )\p{Z}/u;

/**
 * Refuses an object that could look like another one in the listing of a set, from which the set's digest is computed. Lines have the form
 * `<hex>  <group>/<Kind>/<namespace>/<name>`, so no part may contain a line break or a separator. Control and format characters are refused
 * too, although Kubernetes allows them in names of Roles.
 * @throws {EngineError} INPUT_SHAPE, without a location
 */
export function refuseUnlistable(document: Document): void {
  const { id } = document;
  const fault =
    id === undefined ? unlistable('file', document.file, /[\p{Cc}\p{Cs}\u2028\u2029]/u) : faultOf(id);
  if (fault === undefined) return;
  throw new EngineError('INPUT_SHAPE', fault, {
    hint: 'use no slashes, control characters or special spaces; only a name may contain plain spaces',
  });
}

/** Printable ASCII without space and slash. Nearly all fields match, and then need no further check. */
const PLAIN = /^[!-.0-~]*$/;
const PLAIN_VERSION = /^[!-.0-~]+(?:\/[!-.0-~]+)?$/;

/** The message for the first part of an id that must not appear in a listing; undefined if all parts may. */
function faultOf({ apiVersion, kind, namespace = '', name }: ObjectId): string | undefined {
  if (PLAIN_VERSION.test(apiVersion) && PLAIN.test(kind) && PLAIN.test(namespace) && PLAIN.test(name))
    return undefined;
  const isVersion = /^[^/]+(?:\/[^/]+)?$/.test(apiVersion) && !PARTING.test(apiVersion);
  if (!isVersion) return `apiVersion ${JSON.stringify(apiVersion)} must be GROUP/VERSION or VERSION`;
  return (
    unlistable('kind', kind, PARTING_FIELD) ??
    unlistable('namespace', namespace, PARTING_FIELD) ??
    unlistable('name', name, PARTING_NAME)
  );
}

const unlistable = (part: string, text: string, refused: RegExp): string | undefined =>
  refused.test(text)
    ? `${part} ${JSON.stringify(text)} has a character that could forge a line in a list of objects`
    : undefined;

/**
 * The allowed fields of Countersign's own files, by kind: Projects, trust files, accepted findings, and the files of Sigstore. Sigstore
 * bundles (records, approvals) and trusted roots have a media type instead of a kind.
 */
const OWN: ReadonlyMap<string, ReadonlySet<string>> = new Map([
  [
    'Project',
    new Set([
      ...[
        'apiVersion',
        'kind',
        'environments',
        'customKinds',
        'unmapped',
        'exclude',
        'strictErrors',
        'policies',
        'issuers',
      ],
      ...[
        'trust',
        'registries',
        'limits',
        'inputs',
        'ledger',
        'login',
        'forges',
        'people',
        'statements',
        'waivers',
        'onCall',
        'ui',
        'server',
        'include',
        'minimums',
      ],
      ...['exemptions', 'inventory', 'deliverers', 'derived', 'recordSources', 'webhookKeys', 'clusters'],
    ]),
  ],
  ['Trust', new Set(['apiVersion', 'kind', 'keys', 'identities', 'logs'])],
  ['AcceptedFindings', new Set(['apiVersion', 'kind', 'environments'])],
  [
    'application/vnd.dev.sigstore',
    new Set([
      ...['mediaType', 'verificationMaterial', 'dsseEnvelope', 'messageSignature'],
      ...['tlogs', 'certificateAuthorities', 'ctlogs', 'timestampAuthorities'],
    ]),
  ],
]);

/**
 * Whether a file is one of Countersign's own. Its content decides, not its name. Every field must be known, since a cluster or another
 * tool might use the file because of an additional field.
 */
export const isOwnFile = (documents: readonly Document[]): boolean =>
  documents.length > 0 && documents.every(isOwn);

function isOwn({ id, value }: Document): boolean {
  const media = textField(value, 'mediaType')?.split('.').slice(0, 3).join('.');
  const fields = OWN.get((id === undefined ? media : id.kind) ?? '');
  const isOurs = id === undefined || id.apiVersion.startsWith('countersign.dev/');
  return isOurs && isObject(value) && Object.keys(value).every((key) => fields?.has(key) === true);
}
