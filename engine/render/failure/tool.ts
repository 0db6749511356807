// SPDX-License-Identifier: Apache-2.0
// Turns the error messages of Helm and Kustomize into errors with a code, a file and line, and a hint.
import { EngineError, type Location } from '../../error.ts';

/** Converts a path in a message of Helm or Kustomize to the path that the user knows. */
export type ToUserPath = (path: string) => string;

interface KnownFailure {
  readonly pattern: RegExp;
  readonly code: 'RENDER_FAILED' | 'RENDER_REMOTE';
  readonly hint: string;
}

/** Hints for known failures, by the messages of Helm and Kustomize. */
const KINDS: readonly KnownFailure[] = [
  {
    pattern: /chart requires kubeVersion/,
    code: 'RENDER_FAILED',
    hint: 'pass the version of your cluster with --kube-version',
  },
  {
    pattern: /missing in charts\//,
    code: 'RENDER_REMOTE',
    hint: 'add --fetch, or run helm dependency build',
  },
  {
    pattern: /charts are not installable/,
    code: 'RENDER_FAILED',
    hint: 'a library chart cannot be rendered alone: pass a chart that depends on it',
  },
  {
    // The messages of a download, not those that only quote a URL or a folder such as `gitops`.
    pattern: /'git' program|exec: "git"|URL is a git|(?:Get|fetch|loading) ["']?https?:\/\//,
    code: 'RENDER_REMOTE',
    hint: 'a URL in this place is not fetched: copy the remote files into a folder of the repository, and refer to that folder',
  },
];

export const API_HINT =
  'if the chart needs an API of your cluster, list it under "apiVersions" of the environment, or pass --api-versions';

/** Hints for messages of Helm alone. A template that needs an API says so in words of its own, which name the API or a CRD. */
const HELM_KINDS: readonly KnownFailure[] = [
  ...KINDS,
  {
    pattern:
      /^execution error at \([^)]*\): .*(?:\bCRDs?\b|CustomResourceDefinition|api-?versions|\.(?:io|com|dev|sh)\/v\d)/is,
    code: 'RENDER_FAILED',
    hint: API_HINT,
  },
];

/** The hint for a file outside the folder of its kustomization. */
export const OUTSIDE_HINT =
  'move the file into that folder; Flux allows it, and Argo CD with --load-restrictor LoadRestrictionsNone in argocd-cm: check the whole repository, which has their settings';

const PLUGIN = /(?<![\w/.-])(?:plugins?|exec|container)(?![\w/.-])/;

/** Whether a message of Kustomize is about a plugin, which is a program. */
export const isPluginFailure = (message: string): boolean =>
  /external plugins disabled|unable to find plugin root/.test(message);

/** Hints for messages of Kustomize alone: in a message of Helm, such words may come from a template. */
const KUSTOMIZE_KINDS: readonly KnownFailure[] = [
  ...KINDS,
  { pattern: /is not in or below/, code: 'RENDER_FAILED', hint: OUTSIDE_HINT },
  {
    pattern: PLUGIN,
    code: 'RENDER_FAILED',
    hint: 'plugins are not run: commit the files that the plugin generates, and list them as resources',
  },
];

/** The places of templates in Helm's messages: `template: web/templates/a.yaml:3:4: …`, `… at (web/templates/a.yaml:3:4): …`. */
const PLACES: readonly RegExp[] = [
  /^template: ([^\s:()]+):(\d+)(?::(\d+))?: /,
  /at \(([^\s:()]+):(\d+)(?::(\d+))?\)/,
  /^YAML parse error on ([^\s:()]+)/,
];

/** A message about the description of a chart. */
const OF_CHART = /^validation: chart\.metadata/;

/** Adds a hint to the failure of a chart whose dependencies are missing, because the chart may use their templates or values. */
export const withMissingChartsHint = (failure: EngineError, missing: readonly string[]): EngineError =>
  missing.length === 0
    ? failure
    : new EngineError(failure.code, failure.message, {
        problems: failure.problems,
        ...(failure.location === undefined ? {} : { location: failure.location }),
        hint: `the chart needs ${missing.join(', ')}, missing in charts/: add --fetch, or run helm dependency build`,
      });

/**
 * Turns a message of Helm into an error at the template that it names, or else at `path`, the rendered chart. The first line is the
 * message, and the others become `problems`. The first match in `kinds` gives the code and the hint.
 */
export function renderFailure(
  path: string,
  message: string,
  toUserPath: ToUserPath,
  kinds = HELM_KINDS,
): EngineError {
  const [first = '', ...more] = message
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  const kind = kinds.find(({ pattern }) => pattern.test(message));
  const file = OF_CHART.test(first) ? toUserPath('chart/Chart.yaml') : path;
  const location = placeIn(first, toUserPath) ?? { file, line: 1, column: 1 };
  return new EngineError(kind?.code ?? 'RENDER_FAILED', first, {
    location,
    problems: more.map((line) => ({ message: line, location })),
    ...(kind === undefined ? {} : { hint: kind.hint }),
  });
}

export interface KustomizationFile {
  readonly name: string;
  readonly text: string;
}

/** The parts of a kustomization that Kustomize quotes in its messages: an unknown field, or a path that it cannot use. */
const QUOTED: readonly RegExp[] = [
  /unknown field "([^"]+)"/,
  /accumulating \w+ from '([^']+)'/,
  /builtin Patch(StrategicMerge|Json6902)Transformer with config/,
  /'([^']+)'/,
  /"([^"]+)"/,
];
const MALFORMED = /MalformedYAMLError: yaml: (?:line (\d+): )?.* in File: (\S+)/;

/**
 * Turns a message of Kustomize into an error. Its place is the file that the message names, or the line of the kustomization that it
 * quotes.
 */
export function kustomizeFailure(
  { path, file }: { readonly path: string; readonly file: KustomizationFile | undefined },
  message: string,
  toUserPath: ToUserPath,
): EngineError {
  // A message of Kustomize is one sentence, even if text that it quotes has several lines.
  const sentence = message.trim().replaceAll(/\s*\n\s*/g, ' ');
  const failure = renderFailure(path, sentence, toUserPath, KUSTOMIZE_KINDS);
  const location = placeOfMalformed(sentence, toUserPath) ?? (file && placeOfQuoted(sentence, file));
  if (location === undefined) return failure;
  const { code, hint } = failure;
  return new EngineError(code, sentence, { location, ...(hint === undefined ? {} : { hint }) });
}

function placeOfMalformed(message: string, toUserPath: ToUserPath): Location | undefined {
  const [, line = '1', named] = MALFORMED.exec(message) ?? [];
  return named === undefined ? undefined : { file: toUserPath(named), line: Number(line), column: 1 };
}

function placeOfQuoted(message: string, { name, text }: KustomizationFile): Location {
  const lines = text.split('\n');
  for (const pattern of QUOTED) {
    const quoted = pattern.exec(message)?.[1];
    const line = quoted === undefined ? -1 : lines.findIndex((one) => one.includes(quoted));
    if (quoted !== undefined && line >= 0)
      return { file: name, line: line + 1, column: (lines[line] ?? '').indexOf(quoted) + 1 };
  }
  return { file: name, line: 1, column: 1 };
}

/** The place that a message of Helm names. Go's columns count bytes from 0. */
function placeIn(message: string, toUserPath: ToUserPath): Location | undefined {
  for (const pattern of PLACES) {
    const [, file, line = '1', column = '0'] = pattern.exec(message) ?? [];
    if (file !== undefined) return { file: toUserPath(file), line: Number(line), column: Number(column) + 1 };
  }
  return undefined;
}
