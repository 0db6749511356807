// SPDX-License-Identifier: Apache-2.0
// Says which values of an object a set may leave open ("unpinned"), and which test hooks it leaves out. Rendering writes a placeholder into
// the object itself (engine/render/stable.ts), so digests, stored inputs and change bundles carry it like any other value.
import { isRecord, textAt } from '../../base/json/fields.ts';
import { pointerOf } from '../../base/json/pointer.ts';
import type { Document } from '../manifest/index.ts';
import { groupOf } from '../schema/table.ts';

type Steps = readonly (string | number)[];

/** Stands for a value that differs in each rendering. It is valid base64, as a `caBundle` must be. At other paths it is ordinary text. */
export const UNPINNED = 'countersign/unpinned';

/** Replaces the random part of a test hook's name. Kubernetes refuses `%` in every name, so nobody can apply an object that has it. */
export const RANDOM_NAME = '%random%';

/** A block scalar of YAML adds a line break to the placeholder. */
export const isUnpinned = (value: unknown): boolean => value === UNPINNED || value === `${UNPINNED}\n`;

/** The paths at which Kubernetes keeps the authority of a server that it calls, by `group/Kind`. */
const CA_BUNDLES: ReadonlyMap<string, RegExp> = new Map([
  ['admissionregistration.k8s.io/MutatingWebhookConfiguration', /^\/webhooks\/\d+\/clientConfig\/caBundle$/],
  [
    'admissionregistration.k8s.io/ValidatingWebhookConfiguration',
    /^\/webhooks\/\d+\/clientConfig\/caBundle$/,
  ],
  ['apiextensions.k8s.io/CustomResourceDefinition', /^\/spec\/conversion\/webhook\/clientConfig\/caBundle$/],
  ['apiregistration.k8s.io/APIService', /^\/spec\/caBundle$/],
]);

const BASE64 = /^[A-Za-z0-9+/]+={0,2}\n?$/;
const CERTIFICATES =
  /^\s*(?:-----BEGIN CERTIFICATE-----\r?\n[A-Za-z0-9+/=\r\n]+-----END CERTIFICATE-----\s*)+$/;
const DIGEST = /^(?:sha\d{1,3}[:-])?[0-9a-f]{8,128}\n?$/;
const CHECKSUM_KEY = /(?:^|[/._-])checksums?(?:$|[/._-])/i;
/** Kubernetes reads settings from these annotations, such as the AppArmor profile of a container that is named `checksum`. */
const KUBERNETES_KEY = /(?:^|\.)(?:kubernetes|k8s)\.io\//;

function isChecksumPath(steps: Steps): boolean {
  const [holder, annotations, key] = steps.slice(-3).map(String);
  const isAnnotation = (holder === 'metadata' || holder === 'podMetadata') && annotations === 'annotations';
  return isAnnotation && CHECKSUM_KEY.test(String(key)) && !KUBERNETES_KEY.test(String(key));
}

function isCaBundlePath(object: unknown, steps: Steps): boolean {
  const kind = `${groupOf(String(textAt(object, 'apiVersion')))}/${textAt(object, 'kind')}`;
  return CA_BUNDLES.get(kind)?.test(pointerOf(steps)) === true;
}

/** Whether a path may be unpinned and the value fits it: a hex digest in a checksum annotation, or PEM certificates in a `caBundle`. */
export function fitsUnpinned(object: unknown, steps: Steps, value: unknown): boolean {
  if (typeof value !== 'string') return false;
  if (isChecksumPath(steps)) return DIGEST.test(value);
  return (
    isCaBundlePath(object, steps) &&
    BASE64.test(value) &&
    CERTIFICATES.test(Buffer.from(value, 'base64').toString())
  );
}

/** The JSON pointers of the unpinned values of an object. */
export function unpinnedPaths({ json, value: object }: Pick<Document, 'json' | 'value'>): readonly string[] {
  if (!Buffer.from(json.buffer, json.byteOffset, json.length).includes('unpinned')) return [];
  const below = (value: unknown, steps: Steps): readonly string[] => {
    if (isRecord(value) || Array.isArray(value))
      return Object.entries(value).flatMap(([key, item]) => below(item, [...steps, key]));
    return isUnpinned(value) && (isChecksumPath(steps) || isCaBundlePath(object, steps))
      ? [pointerOf(steps)]
      : [];
  };
  return below(object, []);
}

const ONLY_TESTS = /^\s*test(?:-success|-failure)?\s*(?:,\s*test(?:-success|-failure)?\s*)*$/;

/** Whether only `helm test` creates an object. */
export const isTestHook = ({ value }: Document): boolean =>
  ONLY_TESTS.test(String(textAt(value, 'metadata', 'annotations', 'helm.sh/hook')));

/** Whether an object is a test hook with a random name. No set lists it, because no record could name the object that Helm creates. */
export const isUnnamedTest = (document: Document): boolean =>
  document.id?.name.endsWith(RANDOM_NAME) === true && isTestHook(document);
