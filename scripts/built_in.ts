// SPDX-License-Identifier: Apache-2.0
// Some packages are built into dist/packages, because most of what npm would install with them is never used. The package
// @kubernetes/client-node alone has 62 MB, of which 1.4 MB remain. Such packages are pinned in built_in/package.json, so that npm
// installs them only for those who work on countersign. Audits and SBOMs still see them (pack.ts).
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Metafile, type Plugin } from 'esbuild';

/** The exports that the product uses, by package. */
type Exports = Readonly<Record<string, readonly string[]>>;

/** The files of dist/packages. Packages that exchange objects share a file, so that both know the same classes. */
const FILES: Readonly<Record<string, Exports>> = {
  kubernetes: { '@kubernetes/client-node': ['KubeConfig', 'loadYaml'] },
  cipher: { '@noble/ciphers/salsa.js': ['xsalsa20poly1305'] },
  curves: { '@noble/curves/nist.js': ['p256', 'p384'] },
  cookies: { cookie: ['parseCookie', 'stringifySetCookie'] },
  cron: { croner: ['Cron'] },
  mail: { nodemailer: ['createTransport'] },
  templates: { 'hono/html': ['html', 'raw'] },
  markdown: { marked: ['Lexer'] },
  metrics: { 'prom-client': ['Counter', 'Gauge', 'Histogram', 'Registry'] },
  traces: {
    '@opentelemetry/api': ['defaultTextMapGetter', 'ROOT_CONTEXT', 'SpanKind', 'SpanStatusCode', 'trace'],
    '@opentelemetry/core': ['ExportResultCode', 'parseKeyPairsIntoRecord', 'W3CTraceContextPropagator'],
    '@opentelemetry/exporter-trace-otlp-proto': ['OTLPTraceExporter'],
    '@opentelemetry/resources': ['defaultResource', 'resourceFromAttributes'],
    '@opentelemetry/sdk-trace': [
      'BatchSpanProcessor',
      'ParentBasedSampler',
      'TraceIdRatioBasedSampler',
      'TracerProvider',
    ],
  },
  // All exporters have the same name, so each needs its own file.
  traces_grpc: { '@opentelemetry/exporter-trace-otlp-grpc': ['OTLPTraceExporter'] },
  traces_json: { '@opentelemetry/exporter-trace-otlp-http': ['OTLPTraceExporter'] },
  x509: {
    asn1js: ['BitString', 'Integer', 'OctetString', 'Utf8String'],
    pkijs: [
      'AttributeTypeAndValue',
      'AuthorityKeyIdentifier',
      'BasicConstraints',
      'Certificate',
      'ExtKeyUsage',
      'Extension',
      'GeneralName',
      'GeneralNames',
      'Time',
      'TimeType',
    ],
  },
};

/** The ES modules of these packages load other packages by `createRequire`, which a bundler cannot follow. */
const AS_COMMONJS: ReadonlySet<string> = new Set(['@opentelemetry/exporter-trace-otlp-grpc']);

/** The file of a built-in package, relative to dist/. Undefined for other packages. */
function fileOf(specifier: string): string | undefined {
  const found = Object.keys(FILES).find((file) => Object.hasOwn(FILES[file] ?? {}, specifier));
  return found === undefined ? undefined : `./packages/${found}.cjs`;
}

/** A source loads a package on first use by `load('NAME')`, where `load` comes from `createRequire`. esbuild does not follow such calls. */
const LOAD = /(?<=\bload\(')[^']+(?='\))/g;

/** Makes the sources load a built-in package from its file. Other packages stay imports that npm's folders answer. */
export const builtIns: Plugin = {
  name: 'built-in packages',
  setup: ({ onLoad, onResolve }) => {
    onResolve({ filter: /^[^./]/ }, ({ path: specifier }) => {
      const path = fileOf(specifier);
      return path === undefined ? undefined : { path, external: true };
    });
    onLoad({ filter: /\.ts$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replaceAll(LOAD, (specifier) => fileOf(specifier) ?? specifier),
      loader: 'ts',
    }));
  },
};

/** The text of one file for dist/packages. */
export interface PackageFile {
  readonly name: string;
  readonly text: string;
}

/** The fields of a package.json that an SBOM needs. */
export interface PackageIdentity {
  readonly name: string;
  readonly version: string;
  readonly license: string;
}

/** Builds the files of the built-in packages, and two files with the versions and the licences of everything in them. */
export async function buildPackages(root: string): Promise<readonly PackageFile[]> {
  const built = await Promise.all(Object.entries(FILES).map((entry) => buildOne(root, entry)));
  const folders = [...new Set(built.flatMap(({ folders }) => folders))].sort();
  const identities = folders.map((folder) => identityOf(join(root, folder)));
  return [
    ...built.map(({ name, text }) => ({ name, text })),
    { name: 'versions.json', text: JSON.stringify(identities) },
    { name: 'LICENSES.txt', text: licencesOf(root, folders) },
  ];
}

async function buildOne(
  root: string,
  [file, exports]: readonly [string, Exports],
): Promise<PackageFile & { readonly folders: readonly string[] }> {
  const lines = Object.entries(exports).map(([name, used]) =>
    AS_COMMONJS.has(name)
      ? `export const { ${used.join(', ')} } = require('${name}');`
      : `export { ${used.join(', ')} } from '${name}';`,
  );
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    stdin: { contents: lines.join('\n'), resolveDir: root },
    bundle: true,
    platform: 'node',
    target: 'node24',
    format: 'cjs',
    minify: true,
    // The package debug would take this from the development tools, though the product does not depend on it.
    external: ['supports-color'],
    legalComments: 'none',
    logLevel: 'warning',
    metafile: true,
    write: false,
  });
  return { name: `${file}.cjs`, text: outputFiles[0]?.text ?? '', folders: foldersIn(metafile) };
}

/** The folders of the packages whose code is in a bundle. */
function foldersIn({ outputs }: Metafile): readonly string[] {
  const inputs = Object.values(outputs).flatMap(({ inputs }) => Object.entries(inputs));
  return inputs
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .flatMap(([path]) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []);
}

function identityOf(folder: string): PackageIdentity {
  const { name, version, license }: PackageIdentity = JSON.parse(
    readFileSync(join(folder, 'package.json'), 'utf8'),
  );
  return { name, version, license };
}

const LEGAL = /^(?:licen[cs]e|copying|notice)(?:[.-].*)?$/i;

/** The licences of packages. A text that several packages have stands once, below all their names. */
function licencesOf(root: string, folders: readonly string[]): string {
  const byText = Map.groupBy(
    folders.map((folder) => licenceOf(root, folder)),
    ({ text }) => text,
  );
  return [...byText]
    .map(([text, packages]) => `${packages.map(({ title }) => title).join('\n')}\n\n${text}\n`)
    .join('\n');
}

/** Name, version and licence texts of a package. Some packages state their licence only by its name. */
function licenceOf(root: string, folder: string): { readonly title: string; readonly text: string } {
  const place = join(root, folder);
  const { name, version, license } = identityOf(place);
  const texts = readdirSync(place)
    .filter((file) => LEGAL.test(file))
    .sort()
    .map((file) => readFileSync(join(place, file), 'utf8').trim());
  return { title: `=== ${name} ${version} (${license})`, text: texts.join('\n\n') };
}
