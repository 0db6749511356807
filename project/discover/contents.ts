// SPDX-License-Identifier: Apache-2.0
// Classifies a YAML or JSON file in a searched folder: Kubernetes objects, the configuration of a tool, or something else. For speed, most
// files are classified by their text, without parsing.
import { parseJson } from '../../base/json/parse.ts';
import { EngineError } from '../../engine/index.ts';
import {
  fieldOf,
  isObject,
  type JsonValue,
  readDocuments,
  type Source,
  textField,
} from '../../engine/manifest/index.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';

/** The fields that every Kubernetes object has, or nearly every. A file with two of them is an object, perhaps an incomplete one. */
const FIELDS = ['apiVersion', 'kind', 'metadata', 'spec'] as const;
const ENOUGH = 2;

/** API groups of configuration files that tools read. No cluster has them. */
const OF_TOOLS =
  /^(?:skaffold|kustomize\.config\.k8s\.io|kind\.x-k8s\.io|kubeadm\.k8s\.io|k3d\.io|tilt\.dev|ctlptl\.dev|eksctl\.io|tanka\.dev|kops\.k8s\.io|backstage\.io|client\.authentication\.k8s\.io)\//;

/** `tool` is a file that looks like an object but is never applied, such as a kubeconfig. */
export type Contents = 'objects' | 'tool' | 'other';

/**
 * Classifies a file by the text of its YAML documents (`part` below), and parses it only if that finds no object. One object among other
 * documents is enough. A file that looks like an object counts as one even if it cannot be parsed, so that the error is reported later.
 */
export function contentsOf(source: Source, reader: YamlReader): Contents {
  const text = decodeText(source.bytes);
  if (!text.includes('apiVersion') && !text.includes('kind')) return 'other';
  const found = new Set<Contents>();
  for (const part of splitDocuments(text)) {
    const contents = partContents(part);
    if (contents === 'objects') return contents;
    found.add(contents);
  }
  if (found.size === 1 && found.has('tool')) return 'tool';
  if (isObjectWhenParsed(source, text, reader)) return 'objects';
  return found.has('tool') ? 'tool' : 'other';
}

/** Whether a file can be read as YAML or JSON. */
export function isReadable(source: Source, reader: YamlReader): boolean {
  try {
    readDocuments([source], reader);
    return true;
  } catch (error) {
    if (error instanceof EngineError && error.code.startsWith('INPUT_')) return false;
    throw error;
  }
}

/**
 * Decodes UTF-16 too, which Windows editors save. Such a manifest must be recognised, so that the reader can refuse it with a clear
 * message.
 */
function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return new TextDecoder('utf-16le').decode(bytes);
  if (first === 0xfe && second === 0xff) return new TextDecoder('utf-16be').decode(bytes);
  // UTF-16 without a byte order mark has a NUL beside each letter.
  return new TextDecoder().decode(bytes).replaceAll('\0', '');
}

/** Splits a text into YAML documents, without their leading comments and blank lines. The first document usually decides. */
function* splitDocuments(text: string): Generator<string> {
  let start = 0;
  for (const { index } of text.matchAll(/^---(?=\s|$)/gm)) {
    yield withoutHead(text.slice(start, index));
    start = index + '---'.length;
  }
  yield withoutHead(text.slice(start));
}

const withoutHead = (part: string): string => part.replace(/^(?:[ \t]*(?:#.*)?\r?\n)+/, '');

function partContents(part: string): Contents {
  if (/^\s*[[{]/.test(part)) return inBrackets(part);
  const fields = FIELDS.filter((field) => fieldText(part, field) !== undefined);
  if (fields.length < ENOUGH) return 'other';
  return isOfTool(
    fieldText(part, 'apiVersion'),
    fieldText(part, 'kind'),
    fieldText(part, 'contexts') !== undefined,
  )
    ? 'tool'
    : 'objects';
}

/**
 * The value of a top-level field of a YAML document, read from the text. Empty if the value is nested, undefined if the field is missing.
 */
function fieldText(part: string, field: string): string | undefined {
  const indent = /^[ \t]*(?:- +)?/.exec(part)?.[0].length ?? 0;
  const line = new RegExp(`^[ \\t-]{${indent}}["']?${field}["']?[ \\t]*:(?:[ \\t]+["']?([^\\s"'#]*))?`, 'm');
  const found = line.exec(part);
  return found === null ? undefined : (found[1] ?? '');
}

/** Classifies JSON or flow-style YAML. Text that does not parse counts as an object if it has the field names of one. */
function inBrackets(part: string): Contents {
  let value: JsonValue;
  try {
    value = parseJson(part);
  } catch {
    return FIELDS.filter((field) => part.includes(field)).length >= ENOUGH ? 'objects' : 'other';
  }
  const all = (Array.isArray(value) ? value : [value]).filter(isObjectLike);
  if (all.length === 0) return 'other';
  return all.every(isOfNoCluster) ? 'tool' : 'objects';
}

const isNamed = (value: JsonValue, field: string): boolean => isObject(value) && Object.hasOwn(value, field);

const isObjectLike = (value: JsonValue): boolean =>
  isObject(value) && FIELDS.filter((field) => Object.hasOwn(value, field)).length >= ENOUGH;

function isOfNoCluster(value: JsonValue): boolean {
  const [apiVersion, kind] = [textField(value, 'apiVersion'), textField(value, 'kind')];
  return isReport(apiVersion, kind) || isOfTool(apiVersion, kind, fieldOf(value, 'contexts') !== undefined);
}

/** A report that `check --format json` left in the folder. */
const isReport = (apiVersion = '', kind = ''): boolean =>
  apiVersion.startsWith('countersign.dev/') && kind === 'Decision';

/** A kubeconfig has the version and kind of an object, but belongs to kubectl. */
const isOfTool = (apiVersion = '', kind = '', hasContexts = false): boolean =>
  OF_TOOLS.test(apiVersion) ||
  (apiVersion === 'v1' && kind === 'Config' && hasContexts) ||
  // The machine configuration of Talos has no API group.
  (apiVersion === 'v1alpha1' && kind.endsWith('Config'));

/** Unusual notations show their fields only when they are parsed. */
function isObjectWhenParsed(source: Source, text: string, reader: YamlReader): boolean {
  try {
    return readDocuments([source], reader).some(
      ({ id, value }) =>
        isObjectLike(value) && !isOfTool(id?.apiVersion, id?.kind, isNamed(value, 'contexts')),
    );
  } catch (error) {
    if (!(error instanceof EngineError && error.code.startsWith('INPUT_'))) throw error;
    // Half an object that somebody is writing must not look like a file without objects.
    return [...splitDocuments(text)].some(
      (part) => fieldText(part, 'kind') !== undefined || fieldText(part, 'apiVersion') !== undefined,
    );
  }
}

/** Every manifest of Flux or Argo CD contains one of these API groups. A text search for them saves parsing most files. */
const GITOPS = ['toolkit.fluxcd.io', 'argoproj.io'] as const;
export function mayBeGitOps({ bytes }: Source): boolean {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return GITOPS.some((word) => text.includes(word));
}
