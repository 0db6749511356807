// SPDX-License-Identifier: Apache-2.0
// A whole `check` of releases and of overlays, without and with its cache, against real helm and kustomize for each part in turn.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parse, stringify } from 'yaml';
import { isRecord } from '../../base/json/fields.ts';
import { built } from '../cluster/go.ts';
import { program } from '../cluster/programs.ts';
import { LISTED, startCharts } from '../remote/servers.ts';
import { type Files, generatedCharts, generatedOverlays } from './corpus/charts.ts';
import { type Timing, time } from './measure.ts';
import { ratioOf, spreadOf, spreadText, tableText } from './statistics.ts';

const LAUNCHER = join(import.meta.dirname, '../../cli/launcher.cjs');
const PACK = {
  name: 'baseline',
  parameters: { 'images.registry': { registries: ['registry.example.com'] } },
};

interface Settings {
  readonly runs: number;
  readonly releases: number;
  readonly directory: string;
  /** A folder of charts, packed or not, to use instead of the generated ones. */
  readonly charts?: string | undefined;
  /** A repository of Kustomize folders to use instead of the generated one. */
  readonly overlays?: string | undefined;
}

/** A repository to check, and the commands with which the real tool renders its parts. */
interface Subject {
  readonly name: string;
  readonly folder: string;
  readonly cache: string;
  readonly tool: string;
  readonly commands: readonly (readonly string[])[];
  /** Whether every part must be checked. A repository of the caller may have parts that nobody can render. */
  readonly isWhole: boolean;
  readonly targets: readonly [first: string, second: string];
}

/** Measures the subjects in `parts`, and returns the table. */
export async function benchRender(parts: readonly string[], settings: Settings): Promise<string> {
  const rows = [['rendering', 'time s', 'CPU s', 'ratio of times', 'target']];
  if (parts.includes('releases')) rows.push(...(await measure(await releases(settings), settings)));
  if (parts.includes('overlays')) rows.push(...(await measure(overlays(settings), settings)));
  return tableText(rows);
}

function write(folder: string, files: Files): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

/** Packs the charts into a Helm repository, and returns the entries of its index. */
function pack(helm: string, into: string, { charts, directory }: Settings) {
  const sources =
    charts === undefined
      ? generatedCharts().map((files, index) => write(join(directory, `chart${index}`), files))
      : readdirSync(charts).map((name) => join(charts, name));
  for (const [index, source] of sources.entries())
    if (source.endsWith('.tgz')) writeFileSync(join(into, `${index}.tgz`), readFileSync(source));
    else execFileSync(helm, ['package', source, '--destination', into]);
  execFileSync(helm, ['repo', 'index', into]);
  const index: { entries: Record<string, { name: string; version: string; urls: string[] }[]> } = parse(
    readFileSync(join(into, 'index.yaml'), 'utf8'),
  );
  return Object.values(index.entries).flat();
}

/** Writes HelmReleases for the charts in turn, each with a name and a namespace of its own, and fetches the charts from this machine. */
async function releases(settings: Settings): Promise<Subject> {
  const fresh = (): string => mkdtempSync(join(settings.directory, 'releases-'));
  const [helm, packed, folder, cache] = [program('helm'), fresh(), fresh(), fresh()];
  const entries = pack(helm, packed, settings);
  const all = Array.from(
    { length: settings.releases },
    (_, index) => entries[index % entries.length],
  ).flatMap((chart, index) => (chart === undefined ? [] : [{ chart, name: `app${index}` }]));
  const server = await startCharts();
  for (const name of readdirSync(packed)) server.files.set(`/${name}`, readFileSync(join(packed, name)));
  const sourceRef = { kind: 'HelmRepository', name: 'charts', namespace: 'flux-system' };
  const releaseOf = ({ chart, name }: (typeof all)[number]): string =>
    stringify({
      apiVersion: 'helm.toolkit.fluxcd.io/v2',
      kind: 'HelmRelease',
      metadata: { name, namespace: name },
      spec: { interval: '1h', chart: { spec: { chart: chart.name, version: chart.version, sourceRef } } },
    });
  write(folder, {
    'countersign.yaml': stringify({
      apiVersion: 'countersign.dev/v1alpha1',
      kind: 'Project',
      environments: [{ name: 'test', tier: 'testing', packs: [PACK] }],
      registries: LISTED,
    }),
    'charts.yaml': stringify({
      apiVersion: 'source.toolkit.fluxcd.io/v1',
      kind: sourceRef.kind,
      metadata: { name: sourceRef.name, namespace: sourceRef.namespace },
      spec: { interval: '1h', url: server.url },
    }),
    ...Object.fromEntries(all.map((one) => [`apps/${one.name}.yaml`, releaseOf(one)])),
  });
  const output = join(settings.directory, 'fetched');
  const env = { COUNTERSIGN_CACHE: cache };
  const { exitCode } = await time({ program: LAUNCHER, args: ['fetch'], cwd: folder, env, output });
  await server.close();
  if (exitCode !== 0) throw new Error(`fetch ended with ${exitCode}: ${readFileSync(`${output}.stderr`)}`);
  const commands = all.map(({ chart, name }) => [
    'template',
    name,
    join(packed, chart.urls[0] ?? ''),
    '-n',
    name,
  ]);
  return {
    name: `${all.length} releases`,
    folder,
    cache,
    tool: helm,
    commands,
    isWhole: true,
    targets: ['2', '0.2'],
  };
}

/** The real tool builds the folders that no other kustomization names, as `check` does. */
function overlays({ overlays: given, directory }: Settings): Subject {
  const folder =
    given === undefined ? write(join(directory, 'overlays'), generatedOverlays()) : resolve(given);
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => /(?:^|\/)kustomization\.ya?ml$/.test(path))
    .map((path) => join(folder, path));
  const named = new Set(
    files.flatMap((file) => referencesIn(file).map((path) => resolve(dirname(file), path))),
  );
  const isLocal = (one: string): boolean =>
    files
      .filter((file) => dirname(file) === one)
      .flatMap(referencesIn)
      .every((path) => !/:\/\/|^git@|^github\.com\//.test(path) && isLocal(resolve(one, path)));
  const tops = files.map(dirname).filter((one) => !named.has(one) && isLocal(one));
  return {
    name: `${tops.length} overlays`,
    folder,
    cache: mkdtempSync(join(directory, 'overlays-')),
    tool: built({ name: 'kustomize', package: 'sigs.k8s.io/kustomize/kustomize/v5@v5.8.2' }),
    commands: tops.map((one) => ['build', one]),
    isWhole: given === undefined,
    targets: ['', ''],
  };
}

function referencesIn(file: string): readonly string[] {
  const fields: unknown = parse(readFileSync(file, 'utf8'), { uniqueKeys: false });
  if (!isRecord(fields)) return [];
  return ['resources', 'bases', 'components'].flatMap((key) => fields[key] ?? []).map(String);
}

async function measure(subject: Subject, { runs, directory }: Settings): Promise<string[][]> {
  const { name, folder, cache, tool, commands, isWhole, targets } = subject;
  const output = join(directory, 'output');
  const real = async (): Promise<Timing> => {
    const sum = { wallS: 0, cpuS: 0, exitCode: 0 };
    for (const args of commands) {
      const { wallS, cpuS, exitCode } = await time({ program: tool, args, cwd: folder, output });
      if (isWhole && exitCode !== 0)
        throw new Error(`${args.join(' ')}: ${readFileSync(`${output}.stderr`)}`);
      sum.wallS += wallS;
      sum.cpuS += cpuS;
    }
    return sum;
  };
  const check = async (): Promise<Timing & { readonly report: string }> => {
    const env = { COUNTERSIGN_CACHE: cache };
    const timing = await time({ program: LAUNCHER, args: ['check', '--all'], cwd: folder, env, output });
    const report = readFileSync(output, 'utf8');
    if (isWhole && (timing.exitCode > 1 || /\d+ of \d+ parts/.test(report)))
      throw new Error(
        `check of ${name} is not whole: ${report.slice(-2000)}${readFileSync(`${output}.stderr`)}`,
      );
    return { ...timing, report };
  };
  const rounds: Record<'real' | 'first' | 'second', Timing>[] = [];
  for (let run = 0; run < runs; run++) {
    rmSync(join(cache, 'renderings'), { recursive: true, force: true });
    const round = { real: await real(), first: await check(), second: await check() };
    if (round.first.report !== round.second.report)
      throw new Error(`the cache changed the report of ${name}`);
    rounds.push(round);
  }
  type Side = keyof (typeof rounds)[number];
  const wall = (side: Side): number[] => rounds.map((round) => round[side].wallS);
  const row = (what: string, side: Side, against?: Side, target = ''): string[] => [
    `${name}: ${what}`,
    spreadText(spreadOf(wall(side)), 1),
    spreadOf(rounds.map((round) => round[side].cpuS)).median.toFixed(1),
    against === undefined ? '' : spreadText(ratioOf(wall(side), wall(against)), 2),
    target,
  ];
  return [
    row('the real tool, in turn', 'real'),
    row('check, by the real tool', 'first', 'real', targets[0]),
    row('check again, by the first', 'second', 'first', targets[1]),
  ];
}
