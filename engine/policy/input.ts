// SPDX-License-Identifier: Apache-2.0
// Builds the `input` document that a rule evaluates. Each style of rule (native, Conftest, OPA admission, Gatekeeper) expects another
// shape. The JSON is joined from bytes, so that the object is never serialised again.
import type { Operation, Phase } from '../evaluate/decide/decision.ts';
import {
  type Document,
  fieldOf,
  fileContent,
  fragmentsOf,
  type Image,
  isObject,
  workloadOf,
} from '../manifest/index.ts';
import { canonicalText } from '../record/canonical.ts';
import { harmlessValuesOf } from '../record/harmless.ts';
import { reduceSecret } from '../record/secret.ts';
import type { Style } from './rule.ts';

const VERSION = 'countersign.dev/v1alpha1';

/**
 * Claims (facts from verified attestations) by image digest (`sha256:…`). Each claim is canonical JSON text, and the claims of an
 * image are sorted. If a digest is missing, nobody looked for claims about it.
 */
export type Claims = ReadonlyMap<string, readonly string[]>;

/** The parts of the input that all objects of a change share. */
export interface RuleInputOptions {
  readonly phase: Phase;
  readonly operation: Operation;
  /** JSON text of `input.context`. */
  readonly context: string;
  /** Returns the JSON bytes of the AdmissionRequest without its objects. */
  readonly request?: () => Uint8Array;
  readonly oldObject?: Uint8Array;
  /** `oldObject` with the values of a Secret, which the field above lacks. Only rules for OPA and Gatekeeper see it. */
  readonly wholeOldObject?: Uint8Array;
  /** Absent if nobody looked for claims. */
  readonly claims?: Claims;
}

const encoder = new TextEncoder();

/**
 * Builds the input of a native rule (schema: `input.schema.json`) as canonical JSON with sorted keys. It contains the object's original
 * bytes, so integers stay exact. For values of a Secret, rules see only length and class (`reduceSecret`). On DELETE, the document is
 * `oldObject`. `workloadOf` finds the object's images and, in a custom kind, the places of its pods and containers (`embedded`).
 */
export function nativeInput(document: Document, options: RuleInputOptions): Uint8Array {
  if (document.fileType !== undefined) return fileInput(document, options);
  // Only a check evaluates files, in which a value could be read.
  const harmless = options.phase === 'check' ? harmlessValuesOf(document) : undefined;
  const object = reduceSecret(withSops(document), harmless);
  const isDelete = options.operation === 'DELETE';
  const oldObject = isDelete ? object : options.oldObject;
  const { images, embedded } = isDelete ? { images: [] } : workloadOf(document);
  const fragments = isDelete ? [] : fragmentsOf(document);
  const parts: (string | Uint8Array)[] = [
    `{"apiVersion":"${VERSION}"`,
    ...(options.claims === undefined ? [] : [`,"claims":[${claimsAbout(images, options.claims).join()}]`]),
    `,"context":${options.context}`,
    ...(embedded === undefined ? [] : [`,"embedded":${JSON.stringify(embedded)}`]),
    ...(fragments.length === 0 ? [] : [`,"fragments":${JSON.stringify(fragments)}`]),
    `,"images":${JSON.stringify(images)},"kind":"Input"`,
    ...(isDelete ? [] : [',"object":', object]),
    ...(oldObject === undefined ? [] : [',"oldObject":', oldObject]),
    `,"operation":"${options.operation}","phase":"${options.phase}"`,
    ...(options.request === undefined ? [] : [',"request":', options.request()]),
    '}',
  ];
  return join(parts);
}

/** Builds the input of a rule that sees all objects of a check. Their JSON must contain no values of Secrets. `images` is always empty. */
export function setInput(
  objects: readonly Uint8Array[],
  { context, operation, phase }: RuleInputOptions,
): Uint8Array {
  return join([
    `{"apiVersion":"${VERSION}","context":${context},"images":[],"kind":"Input","objects":[`,
    ...objects.flatMap((object, index) => (index === 0 ? [object] : [',', object])),
    `],"operation":"${operation}","phase":"${phase}"}`,
  ]);
}

/** Builds the input of a native rule for files, which has `file` instead of `object`. */
function fileInput(document: Document, { context, operation, phase }: RuleInputOptions): Uint8Array {
  const file = canonicalText({
    content: fileContent(document),
    name: document.recordedFile ?? document.file,
    type: document.fileType ?? '',
  });
  return join([
    `{"apiVersion":"${VERSION}","context":${context},"file":${file}`,
    `,"images":[],"kind":"Input","operation":"${operation}","phase":"${phase}"}`,
  ]);
}

/** Gives a rendered Secret its metadata of SOPS back, so that rules can check the recipients. */
function withSops(document: Document): Document {
  const { sops, value } = document;
  return sops === undefined || !isObject(value) ? document : { ...document, value: { ...value, sops } };
}

/** Returns only claims about images of this object, because claims about other images say nothing about it. */
function claimsAbout(images: readonly Image[], claims: Claims): readonly string[] {
  const digests = new Set(images.map(({ digest }) => digest ?? '').sort());
  return [...digests].flatMap((digest) => claims.get(digest) ?? []);
}

/**
 * Returns the input of a Conftest rule: the object itself. On DELETE it returns undefined, because no object remains
 * to evaluate.
 */
export function conftestInput(document: Document, options: RuleInputOptions): Uint8Array | undefined {
  return options.operation === 'DELETE' ? undefined : document.json;
}

/** Returns the input of a rule in the given style, or undefined if the rule has nothing to evaluate. */
export function inputFor(
  style: Style,
  document: Document,
  options: RuleInputOptions,
): Uint8Array | undefined {
  switch (style) {
    case 'native':
      return nativeInput(document, options);
    case 'conftest':
      return conftestInput(document, options);
    case 'admission':
      return admissionInput(document, options);
    case 'gatekeeper':
      return gatekeeperInput(document, options);
    case 'set':
      return undefined;
  }
}

function join(parts: readonly (string | Uint8Array)[]): Uint8Array {
  return Buffer.concat(parts.map((part) => (typeof part === 'string' ? encoder.encode(part) : part)));
}

// Rules written for OPA's admission control or for Gatekeeper get the original request. Before a deployment, they get
// the request that the API server would send for the object.

/** Builds an AdmissionReview. A manifest that already is an AdmissionReview is passed on unchanged. */
function admissionInput(document: Document, options: RuleInputOptions): Uint8Array {
  if (fieldOf(document.value, 'request') !== undefined) return document.json;
  const { object, oldObject } = objectsOf(document, options);
  return Buffer.concat([
    Buffer.from('{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":'),
    ...request(document, options, [object, oldObject]),
    Buffer.from('}'),
  ]);
}

/**
 * Builds `{review, parameters}`, where `review` is the request. The rule's parameters replace the empty ones later.
 * On DELETE, the object is the old one, as in Gatekeeper.
 */
function gatekeeperInput(document: Document, options: RuleInputOptions): Uint8Array {
  if (fieldOf(document.value, 'review') !== undefined) return document.json;
  const { object, oldObject } = objectsOf(document, options);
  const evaluated = options.operation === 'DELETE' ? oldObject : object;
  return Buffer.concat([
    Buffer.from('{"parameters":{},"review":'),
    ...request(document, options, [evaluated, oldObject]),
    Buffer.from('}'),
  ]);
}

const NONE = Buffer.from('null');

function objectsOf(
  document: Document,
  options: RuleInputOptions,
): { readonly object: Uint8Array; readonly oldObject: Uint8Array } {
  return options.operation === 'DELETE'
    ? { object: NONE, oldObject: document.json }
    : { object: document.json, oldObject: options.wholeOldObject ?? NONE };
}

/** Returns the request with its objects inserted. Their bytes stay unchanged. */
function request(
  document: Document,
  options: RuleInputOptions,
  [object, oldObject]: readonly [Uint8Array, Uint8Array],
): readonly Uint8Array[] {
  const rest = options.request?.() ?? Buffer.from(JSON.stringify(requestFor(document, options)));
  const fields = rest.subarray(0, rest.lastIndexOf('}'.charCodeAt(0)));
  return [
    fields,
    Buffer.from(',"object":'),
    object,
    Buffer.from(',"oldObject":'),
    oldObject,
    Buffer.from('}'),
  ];
}

/** Builds the request that the API server would send when the object is applied. The user is unknown. */
function requestFor({ id }: Document, { operation }: RuleInputOptions): object {
  const [version = '', group = ''] = (id?.apiVersion ?? '').split('/').reverse();
  const kind = { group, version, kind: id?.kind ?? '' };
  const resource = { group, version, resource: resourceOf(kind.kind) };
  return {
    uid: '',
    kind,
    resource,
    requestKind: kind,
    requestResource: resource,
    ...(id?.name ? { name: id.name } : {}),
    ...(id?.namespace === undefined ? {} : { namespace: id.namespace }),
    operation,
    userInfo: {},
    dryRun: false,
  };
}

/**
 * Derives the resource name of a kind by the rule that Kubernetes follows: `Ingress` becomes `ingresses`,
 * `NetworkPolicy` becomes `networkpolicies`.
 */
function resourceOf(kind: string): string {
  const name = kind.toLowerCase();
  if (name === '' || name === 'endpoints') return name;
  if (name.endsWith('s')) return `${name}es`;
  return name.endsWith('y') ? `${name.slice(0, -1)}ies` : `${name}s`;
}
