// SPDX-License-Identifier: Apache-2.0
// The side of a delivery that needs no cluster: a Project with people and keys, and a pipeline that has sets approved and publishes them.
import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openLedger } from '../../../attest/index.ts';
import { generateKeyPair } from '../../../attest/sign/index.ts';
import { run } from '../../../cli/run.ts';
import { field } from '../api.ts';
import { baseline } from '../healing/objects.ts';

/** Alice asks for changes, and her key signs their records. Bob, carol and dave approve. */
export const PEOPLE = ['alice', 'bob', 'carol', 'dave'] as const;
export type Person = (typeof PEOPLE)[number];

/** How a Project differs from the usual one. */
export interface OfficeOptions {
  /** Further keys of the Project. */
  readonly project?: object;
  /** Further keys of the environment `production`. */
  readonly environment?: object;
  /** Further environments. */
  readonly others?: readonly object[];
  /** The clock of all commands. */
  readonly now?: () => Date;
}

/** A set that was approved and checked. */
export interface Approved {
  /** The folder of the change bundle. */
  readonly bundle: string;
  /** SHA-256 (hex) of the set, and of the record's statement. */
  readonly set: string;
  readonly record: string;
}

/** What to approve, besides the objects. */
export interface ApprovalOptions {
  /** Further flags of both `approve` and `check`, such as `--namespace`. */
  readonly flags?: readonly string[];
  /** Further flags of `check` alone, such as `--application`. */
  readonly checkFlags?: readonly string[];
  readonly deletes?: readonly object[];
}

export interface Office {
  /** The folder of the Project. It has `changes/`, the record source, and `signed/`, the statements. */
  readonly folder: string;
  readonly projectFile: string;
  keyOf(person: Person): string;
  /** Writes the Project again, with other options. */
  write(options: OfficeOptions): void;
  /** Runs a command in this process, with `--project`. Returns its output. Rejects unless the exit code is 0. */
  must(...args: readonly string[]): Promise<string>;
  /** Has bob and carol approve objects, or paths, and checks them. Nothing is published. */
  approve(objects: readonly (object | string)[], options?: ApprovalOptions): Promise<Approved>;
  /** Signs a statement, such as `['revoke', bundle, '--reason', 'x']`, and publishes it. */
  sign(person: Person, args: readonly string[]): Promise<void>;
}

/** Writes a Project whose environment `production` has the namespace `shop`, and requires the rules, a record and two approvals. */
export async function openOffice(directory: string, options: OfficeOptions = {}): Promise<Office> {
  const { now = () => new Date() } = options;
  const folder = join(directory, 'project');
  const pipeline = join(directory, 'pipeline');
  for (const name of ['changes', 'signed', 'keys', 'work'])
    mkdirSync(join(folder, name), { recursive: true });
  mkdirSync(pipeline, { mode: 0o700 });
  const keyOf = (person: Person): string => join(folder, 'keys', `${person}.pem`);
  const keys = PEOPLE.map((name) => {
    const { privateKeyPem, publicKeyPem: publicKey } = generateKeyPair();
    writeFileSync(keyOf(name), privateKeyPem, { mode: 0o600 });
    const uses = ['approval', 'waiver', 'break-glass', 'lock', ...(name === 'alice' ? ['record'] : [])];
    return { name, uses, environments: ['*'], publicKey };
  });
  const ledger = openLedger({ directory: pipeline, now, create: true });
  const trust = { keys, logs: [ledger.trustedRoot()] };
  await ledger.close();
  const projectFile = join(folder, 'countersign.yaml');
  const write = (stated: OfficeOptions): void =>
    writeFileSync(projectFile, JSON.stringify(projectOf(stated, trust), null, 2));
  write(options);

  async function must(...args: readonly string[]): Promise<string> {
    let output = '';
    const print = (text: string): void => {
      output += text;
    };
    const code = await run([...args, '--project', projectFile], {
      ...{ now, env: {}, homeDirectory: folder, userId: process.getuid?.(), out: print, err: print },
      ...{
        stdin: async () => new Uint8Array(),
        outIsTerminal: false,
        errIsTerminal: false,
        onStop: () => undefined,
      },
    });
    if (code !== 0) throw new Error(`countersign ${args.join(' ')}: exit code ${code}\n${output}`);
    return output;
  }

  let count = 0;
  const work = (name: string): string => join(folder, 'work', `${++count}-${name}`);
  function pathsOf(objects: readonly (object | string)[]): readonly string[] {
    const values = objects.filter((one) => typeof one !== 'string');
    const file = work('objects.json');
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: values }));
    return [...objects.filter((one) => typeof one === 'string'), ...(values.length === 0 ? [] : [file])];
  }

  return {
    ...{ folder, projectFile, keyOf, write, must },
    async approve(objects, { flags = [], checkFlags = [], deletes = [] } = {}) {
      const deleted = pathsOf(deletes).flatMap((path) => ['--delete', path]);
      const what = [...pathsOf(objects), ...deleted, '--env', 'production', ...flags];
      const approvals = work('approvals');
      mkdirSync(approvals);
      for (const person of ['bob', 'carol'] as const)
        await must('approve', ...what, '--key', keyOf(person), '--out', join(approvals, `${person}.json`));
      const [file, bundle] = [work('record.json'), work('bundle')];
      const signing = ['--key', keyOf('alice'), '--state', pipeline, '--approvals', approvals];
      await must('check', ...what, ...checkFlags, ...signing, '--record', file, '--bundle', bundle);
      const payload = Buffer.from(
        String(field(JSON.parse(readFileSync(file, 'utf8')), 'dsseEnvelope', 'payload')),
        'base64',
      );
      return {
        bundle,
        record: hash('sha256', payload),
        set: hash('sha256', readFileSync(`${file}.set.txt`)),
      };
    },
    async sign(person, args) {
      const file = work('statement.json');
      await must(...args, '--env', 'production', '--key', keyOf(person), '--out', file);
      await must('publish', file);
    },
  };
}

function projectOf({ project, environment, others = [] }: OfficeOptions, trust: object): object {
  const production = {
    ...{ name: 'production', tier: 'production', namespaces: ['shop'], packs: [baseline()] },
    require: ['policy', 'record'],
    approvals: [{ role: 'security', count: 2, from: ['security'] }],
    breakGlass: { from: ['alice', 'security'] },
    ...environment,
  };
  return {
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', unmapped: 'allow' },
    environments: [production, ...others],
    people: PEOPLE.map((name) => ({
      name,
      groups: [name === 'alice' ? 'payments' : 'security'],
      keys: [name],
    })),
    statements: { directory: 'signed' },
    recordSources: [{ folder: 'changes', every: '1s' }],
    trust,
    ...project,
  };
}
