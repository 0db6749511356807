// SPDX-License-Identifier: Apache-2.0
// What the documentation shows is run. Every sh block has an HTML comment on the line before it,
//   <!-- run: exit 0 1 -->                 the exit code of each command in it, in a fresh folder that holds only examples/ and policies/
//                                          (those of README.md one after the other in the same folder)
//   <!-- run: exit 0 in examples/shop -->  the same, in that folder below it
//   <!-- run: exit 0 after docs/reference/records.md 1 --> the same, in the folder where that page's first sh block was run before
//   <!-- cluster: NAME exit 0 1 -->        the cluster suite runs it (test/cluster/script.ts)
// or stands in NOT_RUN with the reason. A text block that begins with "$ " is a transcript: what the command prints, exactly.
// A rego block after <!-- file: PATH --> shows that file, exactly.

import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';

/** Blocks that are not run here, by file and first command, and why. */
const NOT_RUN: Readonly<Record<string, string>> = {
  'README.md: npm ci': 'installs into the clone and runs these tests; .ci/run does both',
  'README.md: countersign demo': 'serves until it is stopped; test/browser runs it',
  'docs/reference/api.md: curl': 'needs a server; test/ui sends the same requests to one',
  'docs/guides/web-ui.md: countersign status':
    'needs a ledger and a server; test/ui/overview/status.test.ts runs it with both',
  'docs/guides/cluster-audit.md: countersign audit': 'needs a cluster; test/cluster audits a real API server',
  'docs/reference/records.md: cosign verify-blob-attestation': 'needs cosign; test/cosign runs it',
  'docs/reference/records.md: jq -r .payload approval.json':
    'needs an approval by an SSH key; test/cli/people/ssh.test.ts runs these lines',
  'docs/reference/attestations.md: cosign verify-blob': 'needs cosign; test/cosign runs the same',
  'docs/guides/policy-bundles.md: countersign':
    'needs a registry; test/docs/bundles.test.ts runs it against one',
  'docs/start/protected-environment.md: countersign': 'needs a cluster; test/cluster runs the four commands',
  'docs/guides/delivery.md: countersign deploy': 'needs a cluster; test/cluster/deploy runs such commands',
  'docs/guides/waivers.md: countersign waive ':
    'needs a server; test/cli/people/ids.test.ts runs it with one',
  'docs/guides/waivers.md: countersign break-glass':
    'needs a cluster; test/cluster/emergency runs the same steps with files',
  'docs/guides/images.md: ': 'needs a registry; test/docs/images.test.ts runs it against one',
  'docs/reference/delivery.md: countersign approvals import':
    'needs a forge; test/docs/imports.test.ts runs it against one',
  'docs/guides/approvals.md: countersign':
    'needs a server, a forge or an identity provider; test/cli/people and test/cli/protect run the same with these',
  'docs/operate/ledger.md: countersign records publish --to timestamp':
    'needs a timestamp authority; test/cli/timestamps.test.ts runs it against one',
  'docs/operate/install.md: ': 'needs a cluster; test/cluster/parts/install.ts installs into one',
  'docs/contribute/testing.md: npm test': 'runs these tests',
  'docs/start/install.md: npm ci && npm install --global .': 'installs into the clone and for this user',
  'docs/start/install.md: npm ci && npm pack':
    'installs for this user; test/install does the same in a folder',
  'docs/start/install.md: npm run generate -- executable': 'builds a large file; test/install does the same',
  'deploy/README.md: npm ci': 'builds and pushes an image; test/container builds it',
  'deploy/README.md: kubectl': 'needs a cluster; test/cluster installs the chart and the manifests',
  'deploy/README.md: helm': 'needs a cluster; test/cluster upgrades and removes the chart',
};

const ROOT = process.cwd();
const FILES = [
  'README.md',
  ...readdirSync('docs', { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .sort()
    .map((name) => `docs/${name}`),
  'deploy/README.md',
  'policies/README.md',
];

interface Block {
  readonly file: string;
  /** 1-based among the blocks of its language in its file. */
  readonly number: number;
  readonly marker: string;
  readonly text: string;
}

function blocksOf(file: string, language: string): readonly Block[] {
  const text = readFileSync(file, 'utf8');
  const found = text.matchAll(/^(?:(<!--.*-->)\n)?```(\w+)\n([\s\S]*?)^```$/gm);
  return [...found]
    .filter((match) => match[2] === language)
    .map((match, index) => ({ file, number: index + 1, marker: match[1] ?? '', text: match[3] ?? '' }));
}

/** The commands of all pages take a minute, so only `npm run suite -- docs` runs them. */
const itRuns = process.env['DOCS'] === 'all' ? it : it.skip;

const SHELL = FILES.flatMap((file) => blocksOf(file, 'sh')).filter(
  ({ marker }) => !marker.startsWith('<!-- cluster: '),
);
const reasonOf = ({ file, text }: Block): string | undefined =>
  Object.entries(NOT_RUN).find(([key]) => `${file}: ${text}`.startsWith(key))?.[1];

interface Plan {
  readonly exits: readonly number[];
  /** Where the commands run, below the fresh folder. */
  readonly within: string;
  readonly after?: Block;
}

function planOf(block: Block): Plan | undefined {
  const match = /^<!-- run: exit ([\d ]+?)(?: after (\S+) (\d+))?(?: in (\S+))? -->$/.exec(block.marker);
  if (match === null) return undefined;
  const exits = (match[1] ?? '').split(' ').map(Number);
  const after = SHELL.find(({ file, number }) => file === match[2] && String(number) === match[3]);
  return { exits, within: match[4] ?? '.', ...(after === undefined ? {} : { after }) };
}

const temporary = mkdtempSync(join(tmpdir(), 'countersign-docs-'));
afterAll(() => rmSync(temporary, { recursive: true }));

/** `countersign` and `npx countersign` as an installation would have them. */
const bin = join(temporary, 'bin');
mkdirSync(bin);
for (const [name, line] of [
  ['countersign', `exec '${process.execPath}' '${resolve('cli/launcher.cjs')}' "$@"`],
  ['npx', 'exec "$@"'],
] as const) {
  writeFileSync(join(bin, name), `#!/bin/sh\n${line}\n`);
  chmodSync(join(bin, name), 0o755);
}

let next = 0;
function freshFolder(): string {
  const folder = join(temporary, String(next++));
  mkdirSync(folder);
  // Copies, because `init` does not follow links.
  for (const name of ['examples', 'policies'])
    cpSync(join(ROOT, name), join(folder, name), { recursive: true });
  return folder;
}

function shell(command: string, cwd: string): { status: number | null; output: string } {
  const env = {
    ...process.env,
    NODE_OPTIONS: '',
    PATH: `${bin}${delimiter}${process.env['PATH']}`,
    COUNTERSIGN_CACHE: join(temporary, 'cache'),
  };
  const { status, stdout } = spawnSync('bash', ['-c', `(${command}\n) 2>&1`], { cwd, env, encoding: 'utf8' });
  return { status, output: stdout };
}

/** One command a line; a line that ends in a backslash goes on. */
const commandsOf = (text: string): readonly string[] =>
  text
    .replaceAll('\\\n', ' ')
    .split('\n')
    .filter((line) => line.trim() !== '');

/** The README is read from top to bottom in one folder, and its blocks are run so. */
const readme = freshFolder();

function runBlock(block: Block, inFolder?: string): string {
  const plan = planOf(block);
  if (plan === undefined) throw new Error(`${block.file} block ${block.number} has no marker`);
  const folder = inFolder ?? (plan.after === undefined ? freshFolder() : runBlock(plan.after));
  const commands = commandsOf(block.text);
  const ended = commands.map((command) => ({ command, ...shell(command, join(folder, plan.within)) }));
  expect(ended).toEqual(
    commands.map((command, index) => ({ command, status: plan.exits[index], output: expect.anything() })),
  );
  return folder;
}

describe('the sh blocks of the documentation', () => {
  it('are each run or listed with a reason, and the list has no unused entries', () => {
    const unknown = SHELL.filter(
      (block) => (planOf(block) === undefined) === (reasonOf(block) === undefined),
    );
    expect(unknown.map(({ file, text }) => `${file}: ${text.split('\n')[0]}`)).toEqual([]);
    const used = new Set(SHELL.map(reasonOf));
    expect(Object.values(NOT_RUN).filter((reason) => !used.has(reason))).toEqual([]);
  });

  it('name the blocks that must run before them', () => {
    const lost = SHELL.filter(({ marker }) => marker.includes(' after ')).filter(
      (block) => planOf(block)?.after === undefined,
    );
    expect(lost).toEqual([]);
  });

  itRuns.each(
    SHELL.filter((block) => planOf(block) !== undefined).map(
      (block) => [`${block.file} ${block.number}`, block] as const,
    ),
  )(
    'run successfully: %s',
    (_, block) => {
      runBlock(block, block.file === 'README.md' ? readme : undefined);
    },
    120_000,
  );
});

describe('the transcripts of the documentation', () => {
  // Those of reference/rego.md hold digests and measurements: test/cli/docs.test.ts runs them and compares all else.
  const transcripts = FILES.filter((file) => file !== 'docs/reference/rego.md')
    .flatMap((file) => blocksOf(file, 'text'))
    .filter(({ text }) => text.startsWith('$ '));

  it('exist', () => {
    expect(transcripts.length).toBeGreaterThan(0);
  });

  itRuns.each(transcripts.map((block) => [`${block.file} ${block.number}`, block] as const))(
    'match the real output: %s',
    (_, { text }) => {
      const [command = '', ...lines] = text.split('\n');
      expect(shell(command.slice(2), freshFolder()).output).toBe(lines.join('\n'));
    },
  );
});

describe('the rego blocks of the documentation', () => {
  it('equal the files that the comments before them name', () => {
    const shown = FILES.flatMap((file) => blocksOf(file, 'rego')).flatMap(({ marker, text }) => {
      const [, name] = /^<!-- file: (\S+) -->$/.exec(marker) ?? [];
      return name === undefined ? [] : [{ name, text }];
    });
    expect(shown.length).toBeGreaterThan(0);
    expect(shown).toEqual(shown.map(({ name }) => ({ name, text: readFileSync(name, 'utf8') })));
  });
});

describe('the page of the Project', () => {
  it('names every key of the schema', () => {
    const page = readFileSync('docs/reference/countersign-yaml.md', 'utf8');
    const schema = readFileSync('engine/config/project.schema.json', 'utf8');
    const keys = new Set<string>();
    JSON.parse(schema, (name, value: unknown) => {
      if (name === 'properties') for (const key of Object.keys(Object(value))) keys.add(key);
      return value;
    });
    expect(keys.size).toBeGreaterThan(100);
    expect([...keys].filter((key) => !new RegExp(`\\b${key}\\b`).test(page))).toEqual([]);
  });
});

describe('the links of the documentation', () => {
  it('lead to files that exist, also in the package', () => {
    const { files }: { files: readonly string[] } = JSON.parse(readFileSync('package.json', 'utf8'));
    const isPacked = (path: string): boolean =>
      path === 'README.md' || files.some((one) => path === one || path.startsWith(`${one}/`));
    const links = [...FILES, 'SECURITY.md'].flatMap((file) =>
      [...readFileSync(file, 'utf8').matchAll(/\]\((?![a-z]+:|#)([^)#\s]+)/g)].map((match) => ({
        file,
        target: join(dirname(file), match[1] ?? ''),
      })),
    );
    expect(links.length).toBeGreaterThan(20);
    expect(links.filter(({ target }) => !existsSync(target) || !isPacked(target))).toEqual([]);
  });

  it('lead to headings that exist', () => {
    /** The anchors of a page, as GitHub and GitLab make them from headings. */
    const anchorsOf = (file: string): readonly string[] => {
      const text = readFileSync(file, 'utf8').replace(/^```.*?^```/gms, '');
      const headings = [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
        heading
          .toLowerCase()
          .replace(/[^\p{L}\p{N}\s_-]/gu, '')
          .trim()
          .replaceAll(' ', '-'),
      );
      return [...headings, ...[...text.matchAll(/<a id="([^"]+)">/g)].map(([, id = '']) => id)];
    };
    const broken = FILES.flatMap((file) =>
      [...readFileSync(file, 'utf8').matchAll(/\]\((?![a-z]+:)([^)#\s]*)#([^)\s]+)\)/g)]
        .map(([, path = '', anchor = '']) => ({
          target: path === '' ? file : join(dirname(file), path),
          anchor,
        }))
        .filter(({ target, anchor }) => target.endsWith('.md') && !anchorsOf(target).includes(anchor))
        .map(({ target, anchor }) => `${file}: ${target}#${anchor}`),
    );
    expect(broken).toEqual([]);
  });
});
