// SPDX-License-Identifier: Apache-2.0
// Bundles the sources into dist/. The program becomes one file, because starting from hundreds of small files takes 60 ms longer. Its
// modules run when they are first needed, and its bytecode is stored beside it (scripts/bytecode.cjs). Each thread becomes a separate file.
// Packages are not bundled, except those in scripts/built_in.ts. The shipped rules are compiled by scripts/rules.ts.
// Does nothing if dist/ is newer than every source, so that other scripts can always call it first.
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { build, type Plugin, transformSync } from 'esbuild';
import { buildPackages, builtIns } from './built_in.ts';

const ROOT = resolve(import.meta.dirname, '..');
const DIST = join(ROOT, 'dist');
const STAMP = join(DIST, '.built');
const SOURCES = ['base', 'attest', 'engine', 'kube', 'project', 'reports', 'webhook', 'ui', 'cli', 'library'];
/** The compiled shipped rules, and what they depend on. The first file is written last. */
const RULE_FILES = ['rules.json', 'rules.wasm'] as const;
const RULE_SOURCES = ['policies/rules', 'policies/lib', 'engine/policy', 'engine/rego', 'engine/toolchain'];

/**
 * Replaces imports of Node's built-in modules by `require`, which saves 10 ms of a start. An `import` reads every field of a module, which
 * triggers code that the module would otherwise load later. esbuild writes each such import as one statement before the code that needs it.
 */
function byRequire(text: string): string {
  const taken = text.replaceAll(
    /^import \{([^}]*)\} from ("node:[^"]+");$/gm,
    (_, names: string, module: string) => `const {${names.replaceAll(' as ', ': ')}} = require(${module});`,
  );
  const left = /^import .* from "node:[^"]+";$/m.exec(taken)?.[0];
  if (left !== undefined) throw new Error(`cannot convert this import to require: ${left}`);
  return REQUIRE + taken;
}
const REQUIRE =
  "import { createRequire as __createRequire } from 'node:module';\nconst require = __createRequire(import.meta.url);\n";

/** Whether a built file is missing, or older than a script or a source in these folders. Folders count, because a file may be gone. */
function isOutdated(file: string, folders: readonly string[], scripts: readonly string[]): boolean {
  if (!existsSync(file)) return true;
  const sources = folders.flatMap((folder) =>
    ['.', ...readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })]
      .filter((path) => /\.(?:ts|js|json|rego)$|^[^.]*$|^\.$/.test(path) && !path.includes('programs'))
      .map((path) => join(ROOT, folder, path)),
  );
  const builtMs = statSync(file).mtimeMs;
  return [...sources, ...scripts.map((name) => join(ROOT, 'scripts', name))].some(
    (source) => statSync(source).mtimeMs > builtMs,
  );
}

/** Each file named `*_worker.ts` is the entry of a thread. It is built into the top folder of dist/, where `workerFile` looks for it. */
const THREADS = globSync(`{${SOURCES.join(',')}}/**/*_worker.ts`, { cwd: ROOT }).map((path) => ({
  in: path,
  out: basename(path, '.ts'),
}));

/** Embeds a large table as JSON text. Parsing it is several times as fast as evaluating an object literal. */
const tables: Plugin = {
  name: 'tables',
  setup: ({ onLoad }) =>
    onLoad({ filter: /kubernetes\.json$/ }, ({ path }) => ({
      contents: `export default JSON.parse(${JSON.stringify(readFileSync(path, 'utf8'))});`,
      loader: 'js',
    })),
};

/** Less text loads sooner and keeps the package small. Lines stay short, because Node prints the line of an error that nobody catches. */
const COMPACT = { minifyWhitespace: true, lineLimit: 160 } as const;

/** The threads repeat much of each other's code. Short names keep the installation within its size. */
const THREAD_TEXT = { ...COMPACT, format: 'esm', minifyIdentifiers: true } as const;

const COMMON = {
  absWorkingDir: ROOT,
  outdir: DIST,
  bundle: true,
  packages: 'external',
  platform: 'node',
  target: 'node24',
  logLevel: 'warning',
  write: false,
} as const;

/**
 * The main program is a CommonJS module, so that packages too are loaded only when they are first needed. The text is pure ASCII, which
 * takes one byte per character in memory.
 */
const MAIN = {
  ...COMPACT,
  entryPoints: { main: 'cli/main.ts' },
  format: 'cjs',
  outExtension: { '.js': '.cjs' },
  charset: 'ascii',
  define: { 'import.meta.url': '__url' },
  banner: { js: "const __url = require('node:url').pathToFileURL(__filename).href;" },
} as const;

/** The library, in the same form. A Node that is too old gets a message, and not the first error of a missing module. */
const LIBRARY = {
  ...MAIN,
  entryPoints: { library: 'library/index.ts' },
  banner: { js: `${MAIN.banner.js}\nrequire('../cli/version.cjs').refuseOld('the library countersign');` },
} as const;

/** Refuses text that is not ASCII. esbuild escapes strings but not regular expressions, whose meaning would change if read as ASCII. */
function ascii(text: string): string {
  const line = text.split('\n').find((each) => /[^\0-\x7f]/.test(each));
  if (line !== undefined) throw new Error(`this line is not ASCII, use \\u escapes: ${line}`);
  return text;
}

if (isOutdated(join(DIST, RULE_FILES[0]), RULE_SOURCES, ['rules.ts'])) {
  rmSync(join(DIST, RULE_FILES[0]), { force: true });
  const flags = ['--disable-warning=ExperimentalWarning'];
  execFileSync(process.execPath, [...flags, join(ROOT, 'scripts', 'rules.ts')], { stdio: 'inherit' });
}

if (isOutdated(STAMP, SOURCES, ['build.ts', 'built_in.ts', 'bytecode.cjs'])) {
  for (const name of readdirSync(DIST))
    if (!RULE_FILES.some((kept) => kept === name)) rmSync(join(DIST, name), { recursive: true });
  const plugins = [tables, builtIns];
  const [main, library, threads, packages] = await Promise.all([
    build({ ...COMMON, ...MAIN, plugins }),
    build({ ...COMMON, ...LIBRARY, plugins }),
    build({ ...COMMON, plugins, entryPoints: THREADS, format: 'esm' }),
    buildPackages(ROOT),
  ]);
  mkdirSync(join(DIST, 'packages'), { recursive: true });
  for (const { name, text } of packages) writeFileSync(join(DIST, 'packages', name), text);
  for (const { path, text } of [...main.outputFiles, ...library.outputFiles])
    writeFileSync(path, ascii(text));
  for (const { path, text } of threads.outputFiles)
    writeFileSync(path, transformSync(byRequire(text), THREAD_TEXT).code);
  execFileSync(process.execPath, [join(ROOT, 'scripts', 'bytecode.cjs')], { cwd: ROOT });
  writeFileSync(STAMP, '');
  chmodSync(join(ROOT, 'cli', 'launcher.cjs'), 0o755);
}
