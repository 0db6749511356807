// SPDX-License-Identifier: Apache-2.0
// The picture of the house as a test: which folder may import which, and who owns which package (one file each).

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { describe, expect, it } from '@jest/globals';

const ROOT = resolve(import.meta.dirname, '..');
const FOLDERS = [
  'base',
  'attest',
  'engine',
  'kube',
  'project',
  'reports',
  'webhook',
  'ui',
  'cli',
  'library',
] as const;
type Folder = (typeof FOLDERS)[number];

const ARROWS: Readonly<Record<Folder, readonly Folder[]>> = {
  base: [],
  attest: ['base'],
  engine: ['attest', 'base'],
  kube: ['engine', 'base'],
  project: ['engine', 'attest', 'base'],
  webhook: ['project', 'kube', 'engine', 'attest', 'base'],
  reports: ['project', 'engine', 'attest', 'base'],
  ui: ['webhook', 'reports', 'project', 'kube', 'engine', 'attest', 'base'],
  cli: ['reports', 'project', 'kube', 'engine', 'attest', 'base'],
  library: ['webhook', 'project', 'kube', 'engine', 'attest', 'base'],
};

const PACKAGES: Readonly<Record<Folder, readonly string[]>> = {
  attest: [
    'sigstore',
    'tuf-js',
    '@sigstore/bundle',
    '@sigstore/tuf',
    '@sigstore/verify',
    '@sigstore/protobuf-specs',
    '@noble/ciphers',
    '@noble/curves',
    'jose',
    'ajv',
    'pg',
  ],
  engine: ['@open-policy-agent/opa-wasm', 'yaml', 'ajv', 're2js', 'croner'],
  base: [],
  kube: ['@kubernetes/client-node'],
  reports: ['marked', 'hono'],
  ui: ['express', 'cookie', 'jose', 'yaml', 'nodemailer'],
  project: [],
  webhook: [
    'express',
    'prom-client',
    'pkijs',
    'asn1js',
    '@opentelemetry/api',
    '@opentelemetry/core',
    '@opentelemetry/exporter-trace-otlp-grpc',
    '@opentelemetry/exporter-trace-otlp-http',
    '@opentelemetry/exporter-trace-otlp-proto',
    '@opentelemetry/resources',
    '@opentelemetry/sdk-trace',
  ],
  cli: [],
  library: [],
};

interface Import {
  readonly file: string;
  readonly folder: Folder;
  readonly target: string;
  /** Only types are imported, or the module is loaded when it is wanted. */
  readonly isLazy: boolean;
}

function filesOf(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .map((path) => join(folder, path))
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.d.ts') && statSync(join(ROOT, path)).isFile());
}

function importsOf(folder: Folder): Import[] {
  return filesOf(folder).flatMap((file) => {
    const text = readFileSync(join(ROOT, file), 'utf8');
    const fixed = [...text.matchAll(/^(?:import|export)\s(?:[^'"]*?\sfrom\s)?['"]([^'"]+)['"]/gms)];
    const lazy = [...text.matchAll(/\bimport\(\s*['"]([^'"]+)['"]\s*\)/g)];
    return [
      ...fixed.map((match) => [match, match[0].startsWith('import type')] as const),
      ...lazy.map((match) => [match, true] as const),
    ].map(([match, isLazy]) => ({
      file,
      folder,
      target: match[1] ?? '',
      isLazy,
    }));
  });
}

const ALL = FOLDERS.flatMap(importsOf);

/** The file that a relative import names. */
const fileOf = ({ file, target }: Import): string =>
  relative(ROOT, resolve(ROOT, dirname(file), target)).replaceAll('\\', '/');
const INSIDE = ALL.filter(({ target }) => target.startsWith('.')).map(
  (one) => [one.file, fileOf(one)] as const,
);

/** The first circle of arrows, or undefined. */
function circleIn(arrows: readonly (readonly [string, string])[]): readonly string[] | undefined {
  const next = Map.groupBy(arrows, ([from]) => from);
  const done = new Set<string>();
  const path: string[] = [];
  const visit = (place: string): readonly string[] | undefined => {
    const start = path.indexOf(place);
    if (start >= 0) return [...path.slice(start), place];
    if (done.has(place)) return undefined;
    path.push(place);
    for (const [, to] of next.get(place) ?? []) {
      const circle = visit(to);
      if (circle !== undefined) return circle;
    }
    path.pop();
    done.add(place);
    return undefined;
  };
  for (const place of next.keys()) {
    const circle = visit(place);
    if (circle !== undefined) return circle;
  }
  return undefined;
}

/** A folder of a floor, or a file that stands in the floor itself. */
const roomOf = (file: string): string => file.split('/').slice(0, 2).join('/');
const packageOf = (target: string): string =>
  target
    .split('/')
    .slice(0, target.startsWith('@') ? 2 : 1)
    .join('/');
const outside = ALL.filter(({ target }) => !target.startsWith('.') && !target.startsWith('node:'));

describe('the source tree', () => {
  it('has files and imports to check', () => {
    for (const folder of FOLDERS) expect(filesOf(folder).length).toBeGreaterThan(0);
    expect(ALL.length).toBeGreaterThan(100);
  });

  it('has no import between layers that the table does not allow', () => {
    const wrong = ALL.filter(({ target }) => target.startsWith('.')).flatMap(
      ({ file, folder, target, isLazy }) => {
        const reached = fileOf({ file, folder, target, isLazy });
        const to = FOLDERS.find((name) => reached.startsWith(`${name}/`));
        const lazily = folder === 'cli' && /^(?:webhook|ui)\/index\.ts$/.test(reached) && isLazy;
        return to === undefined || to === folder || ARROWS[folder].includes(to) || lazily
          ? []
          : [`${file} -> ${reached}`];
      },
    );
    expect(wrong).toEqual([]);
  });

  it('has no import cycle between files', () => {
    expect(circleIn(INSIDE)).toBeUndefined();
  });

  it.each(['project', 'reports', 'webhook', 'ui', 'cli'])(
    'has no import cycle between the folders of %s',
    (floor) => {
      const arrows = INSIDE.filter((arrow) => arrow.every((file) => file.startsWith(`${floor}/`)))
        .map(([from, to]) => [roomOf(from), roomOf(to)] as const)
        .filter(([from, to]) => from !== to);
      expect(circleIn(arrows)).toBeUndefined();
    },
  );

  it('imports no package that the folder does not own', () => {
    const wrong = outside.filter(({ folder, target }) => !PACKAGES[folder].includes(packageOf(target)));
    expect(wrong.map(({ file, target }) => `${file} -> ${target}`)).toEqual([]);
  });

  it('imports each package in one file of a folder', () => {
    const files = new Map<string, Set<string>>();
    for (const { file, folder, target } of outside) {
      const key = `${folder}: ${packageOf(target)}`;
      files.set(key, (files.get(key) ?? new Set()).add(file));
    }
    expect(
      [...files]
        .filter(([, names]) => names.size > 1)
        .map(([key, names]) => `${key} in ${[...names].join(', ')}`),
    ).toEqual([]);
  });

  it('parses JSON in one place, since V8 can read keys wrongly (base/json/parse.ts)', () => {
    const found = FOLDERS.flatMap(filesOf).filter((file) =>
      /\bJSON\.parse\(/.test(
        readFileSync(join(ROOT, file), 'utf8').replace(/^\s*(?:\/\/|\*|\/\*\*).*$/gm, ''),
      ),
    );
    expect(found).toEqual(['base/json/parse.ts']);
  });

  it.each([
    ['starts worker threads', /\bnew [\w.()]*Worker\(/, 'base/threads/worker.ts'],
    [
      'finds the file of a worker',
      /_worker(?:\.js|\$\{)|import\.meta\.url\.endsWith|caller\.endsWith\('\.ts'\)/,
      'base/threads/worker.ts',
    ],
    ['escapes JSON pointers', /['"/]~[01]['"/]|~\[01\]/, 'base/json/pointer.ts'],
    [
      'renames files',
      /import \{[^}]*\brename(?:Sync)?\b[^}]*\} from 'node:fs|\bpromises\.rename\(/,
      'base/files/atomic.ts',
    ],
  ])('%s in one file', (_, code, file) => {
    const found = FOLDERS.flatMap(filesOf).filter((one) => code.test(readFileSync(join(ROOT, one), 'utf8')));
    expect(found).toEqual([file]);
  });

  it('has no two workers of the same name, because the build puts them into one folder', () => {
    const names = FOLDERS.flatMap(filesOf)
      .filter((file) => file.endsWith('_worker.ts'))
      .map((file) => basename(file));
    expect(names).toEqual([...new Set(names)]);
  });

  it('opens outgoing connections only where the proxy is known (base/proxy.ts)', () => {
    const opens =
      /(?<![.\w]|async )fetch\((?!part)|import \{[^}]*\b(?:request|get|connect|createConnection)\b[^}]*\} from 'node:(?:https?|http2|net|tls)'/;
    const found = FOLDERS.flatMap(filesOf).filter((file) =>
      opens.test(readFileSync(join(ROOT, file), 'utf8')),
    );
    expect(found).toEqual([
      'attest/oci/http.ts',
      'kube/request.ts',
      // Runs in the browser.
      'reports/html/site/script.ts',
      // Connects the threads of one server.
      'webhook/server/connections/relay.ts',
    ]);
  });

  it('uses process only in cli/main.ts, and never uses console', () => {
    // The thread of the web UI measures the memory of the process, and no function can be passed into a thread.
    // The proxy belongs to the process, as its name service does: git and the client for gRPC take it from there.
    // The PG variables belong to it too, because the driver of PostgreSQL reads them there.
    const allowed = new Set([
      'cli/main.ts',
      'base/proxy.ts',
      'attest/oci/proxy.ts',
      'attest/ledger/postgres/database.ts',
      'ui/jobs/memory.ts',
    ]);
    const found = FOLDERS.flatMap(filesOf).filter((file) => {
      const code = readFileSync(join(ROOT, file), 'utf8').replace(
        /\/\*[\s\S]*?\*\/|^\s*\/\/.*$|\/\/ .*$|`(?:[^`\\]|\\.)*`|'(?:[^'\\\n]|\\.)*'/gm,
        '',
      );
      return /\bconsole\.|\bprocess\./.test(code) && !allowed.has(file);
    });
    expect(found).toEqual([]);
  });
});
