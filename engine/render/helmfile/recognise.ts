// SPDX-License-Identifier: Apache-2.0
// Tells whether a file is a helmfile, by its name or its keys.

const NAMED = /(?:^|[/\\])(?:helmfile|helmfile\.d[/\\][^/\\]+)\.ya?ml(?:\.gotmpl)?$/;
const YAML = /\.ya?ml(?:\.gotmpl)?$/;

/** The keys that a helmfile may have at its top. */
const KEYS: ReadonlySet<string> = new Set(
  `apiVersions bases commonLabels defaultInherit environments helmBinary helmDefaults helmfiles hooks kubeContext kubeVersion
  kustomizeBinary lockFilePath missingFileHandler missingFileHandlerConfig namespace releases repositories templates values`.split(
    /\s+/,
  ),
);

/** Whether a file has the name of a helmfile, or lists releases and has only the keys of one. `read` is only called for YAML. */
export function isHelmfile(path: string, read: () => Uint8Array): boolean {
  if (!YAML.test(path)) return false;
  const { buffer, byteOffset, length } = read();
  const bytes = Buffer.from(buffer, byteOffset, length);
  if (!NAMED.test(path) && !bytes.includes('releases:')) return false;
  const text = bytes.toString('utf8');
  if (NAMED.test(path)) return !/^kind:/m.test(text);
  const keys = [...text.matchAll(/^([A-Za-z][\w.-]*):/gm)].map(([, key = '']) => key);
  const hasCharts = /^[ -]+chart:/m.test(text) || keys.includes('bases');
  return keys.includes('releases') && keys.every((key) => KEYS.has(key)) && hasCharts && /^ *- /m.test(text);
}
