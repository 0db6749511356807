// SPDX-License-Identifier: Apache-2.0
// The protocol of the Go program `render`, which runs Helm and Kustomize in WebAssembly: the types of its requests and responses, and their
// encoding.

import { parseJson } from '../../base/json/parse.ts';
import { EngineError, type Location } from '../error.ts';
import type { Slot, Source } from '../manifest/index.ts';

/** One file that is sent to the program; `given` marks a file from `--set-file`. */
export interface RenderFile {
  readonly path: string;
  readonly bytes: Uint8Array;
  readonly given?: true;
}

/** One change of a chart's values: text of YAML, or a line as Helm's flags `--set`, `--set-string` and `--set-file` take it. */
export interface ValueStep {
  readonly kind: 'yaml' | 'set' | 'string' | 'file';
  /** The name for error messages. */
  readonly name: string;
  readonly text: string;
  /** Locates a value that is embedded in another file, by its keys or by its position in `text`. If this is set, `name` is not a path. */
  readonly locate?: (keys: readonly string[], inText?: Pick<Location, 'line' | 'column'>) => Location;
  /** The place of embedded values, if a fix can write to it. */
  readonly slot?: Slot;
  /** Set if `locate` gives only the reference to the values, which are a text at `slot`. */
  readonly isReferred?: true;
}

/** The settings to render a chart with; the names must match programs/render/helm.go. */
export interface HelmJob {
  /** Set if the chart is sent as one packed file. */
  readonly archive?: true;
  readonly release: string;
  readonly namespace: string;
  readonly kubeVersion?: string;
  readonly apiVersions?: readonly string[];
  /** Whether the stream includes the objects in `crds/`. Absent: the stream excludes them, but the cluster still gets them. */
  readonly includeCrds?: boolean;
  /** Set to get only the files in `crds/`, without running a template. */
  readonly onlyCrds?: true;
  /** Limits the stream to the templates whose names end with this. */
  readonly onlySuffix?: string;
  readonly skipTests?: boolean;
  readonly skipHooks?: boolean;
  readonly skipSchema?: boolean;
  readonly values: readonly ValueStep[];
  /** Set if the first two `values` are joined as Kustomize joins `valuesFile` and `valuesInline`. */
  readonly mergeInline?: true;
  /** Files of the chart that replace its values.yaml. `values` override them. */
  readonly valuesFiles?: readonly string[];
}

/** A Kustomize folder, by its absolute path; the names must match programs/render/kustomize.go. */
interface KustomizeJob {
  readonly path: string;
  /** Paths that the program has asked for, and that do not exist. */
  readonly absent: readonly string[];
  readonly unrestricted?: true;
  readonly edit?: KustomizeEdit;
  readonly after?: KustomizeAfter;
}

/** The changes that a GitOps controller makes to a kustomization before the build. */
export interface KustomizeEdit {
  /** Whether a folder without a kustomization gets one that lists all its manifests, as in Flux. */
  readonly generate?: boolean;
  readonly namespace?: string;
  readonly namePrefix?: string;
  readonly nameSuffix?: string;
  readonly images?: readonly object[];
  readonly replicas?: readonly object[];
  readonly patches?: readonly object[];
  readonly components?: readonly string[];
  readonly commonLabels?: Readonly<Record<string, string>>;
  readonly commonAnnotations?: Readonly<Record<string, string>>;
  /** Labels that are not added to selectors. Pod templates get them only with `labelTemplates`. */
  readonly labels?: Readonly<Record<string, string>>;
  readonly labelTemplates?: boolean;
}

/** The changes that Flux makes to the objects after the build. */
export interface KustomizeAfter {
  /** The values for `${NAME}` in the objects, from Flux's `postBuild`. */
  readonly substitute?: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** What a template finds at a path instead of a file: a folder, a refusal, or nothing. */
export interface NoFile {
  readonly isFolder?: true;
  readonly entries?: readonly { readonly name: string; readonly isFolder: boolean }[];
  readonly refusal?: string;
}

/** A batch of Go templates; the names must match programs/render/template.go. */
export interface TemplateJob {
  readonly functions: 'helmfile' | 'argo';
  /** Go's option `missingkey`. */
  readonly missingKey: 'default' | 'invalid' | 'zero' | 'error';
  /** `name` is for messages, `data` must be JSON, and `folder` is the absolute path at which relative paths begin. */
  readonly templates: readonly {
    readonly name: string;
    readonly text: string;
    readonly data: unknown;
    readonly folder?: string;
  }[];
  /** The only environment variables that helmfile's functions see. */
  readonly variables?: Readonly<Record<string, string>>;
  /** Paths that the program has asked for, and that are not files. */
  readonly paths: Readonly<Record<string, NoFile>>;
}

/** A request to the program, with one of `helm`, `kustomize` and `template`. */
export interface RenderRequest {
  readonly parts: readonly RenderFile[];
  readonly helm?: HelmJob;
  readonly kustomize?: KustomizeJob;
  readonly template?: TemplateJob;
}

/** The template or file that produced the lines of the rendered YAML (the stream), from `line` (1-based) on. */
export interface Origin {
  readonly line: number;
  readonly path: string;
}

export interface RenderResponse {
  readonly error?: string;
  /** Files that the program still needs. If there are any, the other fields are not valid. */
  readonly wanted: readonly string[];
  readonly origins: readonly Origin[];
  readonly warnings: readonly string[];
  /** Objects that templates tried to look up in the cluster. */
  readonly lookups: readonly string[];
  /** What the result depends on besides the request: templates may call functions that use random numbers or the time. */
  readonly dependsOn?: 'nothing' | 'chance' | 'clock';
  readonly stream: Uint8Array;
  /** The `sops` fields that were removed from encrypted Secrets. The program never sets this; after/encrypted.ts does. */
  readonly sops?: Source['sops'];
}

const LENGTH_BYTES = 4;

/** Encodes a request: the length of the JSON head, the head, and the bytes of all parts. */
export function encodeRequest({ parts, helm, kustomize, template }: RenderRequest): Uint8Array {
  const head = Buffer.from(
    JSON.stringify({
      parts: parts.map(({ path, bytes, given }) => ({ path, size: bytes.length, given: given === true })),
      helm,
      kustomize,
      template,
    }),
  );
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32LE(head.length);
  return Buffer.concat([length, head, ...parts.map(({ bytes }) => bytes)]);
}

/** @throws {EngineError} TOOLCHAIN_FAILED for bytes that are not a valid response */
export function decodeResponse(bytes: Uint8Array): RenderResponse {
  const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const end = LENGTH_BYTES + (view.length < LENGTH_BYTES ? 0 : view.readUInt32LE());
  if (end > view.length || end === LENGTH_BYTES) throw invalidResponse();
  const head: Partial<RenderResponse> | null = parseJson(view.toString('utf8', LENGTH_BYTES, end));
  if (head === null) throw invalidResponse();
  return {
    ...(head.error === undefined ? {} : { error: head.error }),
    wanted: head.wanted ?? [],
    origins: head.origins ?? [],
    warnings: head.warnings ?? [],
    lookups: head.lookups ?? [],
    ...(head.dependsOn === undefined ? {} : { dependsOn: head.dependsOn }),
    stream: view.subarray(end),
  };
}

const invalidResponse = (): EngineError =>
  new EngineError('TOOLCHAIN_FAILED', 'the bundled program "render" returned an invalid answer');
