// SPDX-License-Identifier: Apache-2.0
// Builds signed change bundles in process, with any time, keys, ledger and faults. All keys are TEST keys. It needs no jest.
import { hash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Ledger,
  openLedger,
  readSigner,
  type SigstoreBundle,
  signStatement,
} from '../../../../attest/index.ts';
import { generateKeyPair } from '../../../../attest/sign/index.ts';
import {
  type Predicates,
  type StatementFile,
  type StatementKind,
  statementBytes,
  statementId,
} from '../../../../engine/approvals/index.ts';
import type { Environment, Project } from '../../../../engine/config/project.ts';
import {
  type ApprovedSet,
  type ChangeFiles,
  changeFilesOf,
} from '../../../../engine/delivery/bundle/index.ts';
import type { PolicyReference } from '../../../../engine/evaluate/decide/decision.ts';
import { distinctImages, type JsonValue } from '../../../../engine/manifest/index.ts';
import { headingOf, LARGE_PREDICATE_TYPE } from '../../../../engine/record/listing.ts';
import { DECISION_PREDICATE_TYPE, type DecisionPredicate } from '../../../../engine/record/predicate.ts';
import { listSet } from '../../../../engine/record/set.ts';
import { type VerifyChangeOptions, verifyChange } from '../../../../project/changes/verify.ts';
import { uuidv7 } from '../../../../project/uuid.ts';
import { documentOf, projectOf } from '../../evaluator.ts';

export const NOW = new Date('2026-11-24T12:00:00.000Z');
const HOUR_MS = 3_600_000;
export const later = (hours: number, time = NOW): Date => new Date(time.getTime() + hours * HOUR_MS);

const pairs = new Map<string, ReturnType<typeof generateKeyPair>>();

/** The key pair of a name. It is made at the first use. */
export function pairOf(name: string): ReturnType<typeof generateKeyPair> {
  const pair = pairs.get(name) ?? generateKeyPair();
  pairs.set(name, pair);
  return pair;
}

/** A key as `trust.keys` lists it. */
export const keyOf = (name: string, more: Readonly<Record<string, JsonValue>> = {}): JsonValue => ({
  name,
  uses: name === 'ci' ? ['record'] : ['approval', 'waiver', 'break-glass'],
  environments: ['*'],
  publicKey: pairOf(name).publicKeyPem,
  ...more,
});

/** Alice asks for changes, and bob and carol approve them. Carol has two keys. The key `ci` signs records. */
export const KEYS = ['ci', 'alice', 'bob', 'carol', 'carol-token', 'dave'];

export const PRODUCTION: Environment = {
  name: 'production',
  tier: 'production',
  namespaces: ['shop'],
  require: ['policy', 'record'],
  approvals: [{ role: 'security', count: 2, from: ['security'] }],
  breakGlass: { from: ['alice', 'bob', 'carol'] },
};

export const POLICY: PolicyReference = {
  name: 'baseline',
  revision: '1',
  digest: '1'.repeat(64),
  sources: '2'.repeat(64),
};

/** A signed statement and its id. */
export type SignedFile = StatementFile & { readonly id: string };

/** Signs a statement of a person. */
export async function signedBy<K extends StatementKind>(
  key: string,
  kind: K,
  subject: { readonly name?: string; readonly digest: string },
  predicate: Predicates[K],
): Promise<SignedFile> {
  const statement = statementBytes(
    kind,
    [{ name: subject.name ?? 'set.txt', digest: { sha256: subject.digest } }],
    predicate,
  );
  const signer = readSigner(pairOf(key).privateKeyPem);
  const { payload, payloadType, signatures } = await signStatement(statement, signer);
  const envelope = { payload, payloadType, signatures: [{ keyid: signer.keyId, sig: signatures[0].sig }] };
  const id = statementId(statement);
  return {
    name: `${kind}-${key}-${id.slice(0, 8)}.json`,
    bytes: Buffer.from(JSON.stringify(envelope)),
    isOwn: false,
    id,
  };
}

/** How a bundle differs from one that holds. */
export interface BundleOptions {
  readonly time?: Date;
  /** Default: eight hours after `time`. */
  readonly startBy?: Date;
  readonly application?: string;
  readonly revision?: string;
  readonly deletes?: readonly JsonValue[];
  /** With 2, the listing has the application and the revision as its heading. Default: 1. */
  readonly version?: 2;
  /** Default: the first environment of the Project. */
  readonly environment?: Environment;
  /** The names of the keys that approve. Default: bob and carol, if the environment requires approvals. */
  readonly approvers?: readonly string[];
  readonly approval?: Partial<Predicates['approval']>;
  /** The set digest that the approvers sign. Default: the digest of the given objects. */
  readonly approvedDigest?: string;
  /** Further statements for the bundle. */
  readonly statements?: readonly StatementFile[];
  /** The name of the key that signs the record. Default: `ci`. */
  readonly signer?: string;
  readonly ledger?: Pick<Ledger, 'append'>;
  /** Whether the record has the form for large sets. */
  readonly isLarge?: boolean;
  /** Changes the predicate before it is signed. */
  readonly edit?: (predicate: DecisionPredicate) => object;
  /** Fields that replace those of the statement. */
  readonly statement?: object;
}

/** A change bundle with its parts. */
export interface Made {
  readonly files: ChangeFiles;
  readonly record: SigstoreBundle;
  /** SHA-256 (hex) of the record's statement. */
  readonly recordDigest: string;
  readonly setDigest: string;
  readonly approvals: readonly SignedFile[];
}

/** A Project with people, keys and a ledger. */
export interface Approver {
  readonly project: Project;
  readonly ledger: Ledger;
  /** Builds the bundle of these objects. Each needs its namespace. */
  bundle(objects: readonly JsonValue[], options?: BundleOptions): Promise<Made>;
  /** Verifies a bundle as a server with this Project does. Default time: `NOW`. */
  verify(
    files: ChangeFiles,
    question?: Partial<VerifyChangeOptions> & { readonly project?: Partial<Project> },
  ): Promise<ApprovedSet | undefined>;
  close(): void;
}

/**
 * Opens a ledger in a temporary folder and makes a Project that trusts it.
 * @param parts replaces fields of the Project, such as `environments` or the `digest` of a Project file
 * @param policies the policies that records name and that are in force
 */
export function openApprover(
  parts: Partial<Project> = {},
  policies: readonly PolicyReference[] = [POLICY],
): Approver {
  const directory = mkdtempSync(join(tmpdir(), 'countersign-approved-'));
  const ledger = openLedger({ directory, now: () => new Date('2020-01-01T00:00:00Z'), create: true });
  const project = projectOf({
    environments: [PRODUCTION],
    people: [
      { name: 'alice', groups: ['payments'], keys: ['alice'] },
      { name: 'bob', groups: ['security'], keys: ['bob'] },
      { name: 'carol', groups: ['security'], keys: ['carol', 'carol-token'] },
      { name: 'dave', groups: ['security'], keys: ['dave'] },
    ],
    waivers: { from: ['security'] },
    trust: {
      keys: KEYS.map((name) => keyOf(name)),
      logs: [JSON.parse(JSON.stringify(ledger.trustedRoot()))],
    },
    ...parts,
  });
  return {
    project,
    ledger,
    bundle: (objects, options = {}) => bundleOf(objects, { ledger, ...options }, { project, policies }),
    verify: (files, { project: changes, ...question } = {}) => {
      const own = changes === undefined ? project : { ...project, ...changes };
      return verifyChange(files, {
        found: { project: own, directory },
        environments: own.environments,
        policies: new Map(own.environments.map(({ name }) => [name, policies])),
        statements: [],
        now: NOW,
        ...question,
      });
    },
    close: () => {
      void ledger.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** Builds a bundle for any Project. The Project must trust the keys (`keyOf`) and the ledger. */
export async function bundleOf(
  objects: readonly JsonValue[],
  options: BundleOptions & { readonly ledger: Pick<Ledger, 'append'> },
  { project, policies }: { readonly project: Project; readonly policies: readonly PolicyReference[] },
): Promise<Made> {
  const { time = NOW, environment = project.environments[0] ?? PRODUCTION, edit = (same) => same } = options;
  const documents = objects.map(documentOf);
  const heading = options.version && headingOf(options);
  const set = listSet(documents, false, { deletes: options.deletes?.map(documentOf), heading });
  const role = environment.approvals?.[0]?.role ?? '';
  const approvers = options.approvers ?? (environment.approvals === undefined ? [] : ['bob', 'carol']);
  const approvals = await Promise.all(
    approvers.map((key) =>
      signedBy(
        key,
        'approval',
        { digest: options.approvedDigest ?? set.digest },
        {
          ...{
            environment: environment.name,
            role,
            projectDigest: sha256(project.digest),
            comment: `by ${key}`,
          },
          ...{ time: time.toISOString(), expires: later(7 * 24, time).toISOString(), ...options.approval },
        },
      ),
    ),
  );
  const personOf = (key = ''): string => project.people?.find(({ keys }) => keys?.includes(key))?.name ?? key;
  const got = approvals.map(({ id }, index) => ({
    digest: sha256(id),
    person: personOf(approvers[index]),
    role,
    how: 'key' as const,
  }));
  const listed = set.entries.flatMap(({ digest, ...entry }) =>
    digest === undefined ? [] : [{ ...entry, digest: sha256(digest) }],
  );
  const deletes = set.entries.flatMap(({ id, digest }) => (digest === undefined ? [id] : []));
  const predicate: DecisionPredicate = {
    ...{ id: uuidv7(time), phase: 'check', verdict: 'allow', enforced: true, basis: 'policy' },
    engine: { id: 'https://countersign.dev/engine', version: '0.1.0', opa: '1.22.2', kubernetes: '1.37' },
    time: time.toISOString(),
    startBy: (options.startBy ?? later(8, time)).toISOString(),
    scope: {
      environment: environment.name,
      operations: deletes.length > 0 ? ['CREATE', 'UPDATE', 'DELETE'] : ['CREATE', 'UPDATE'],
      ...(environment.namespaces && { namespaces: environment.namespaces }),
      ...(environment.cluster !== undefined && { clusters: [environment.cluster] }),
      ...(options.application !== undefined && { application: options.application }),
    },
    set: {
      digest: sha256(set.digest),
      ...(heading && { heading }),
      ...(options.isLarge === true
        ? { counts: { objects: listed.length, deletes: deletes.length } }
        : { objects: listed, ...(deletes.length > 0 && { deletes }) }),
    },
    images: distinctImages(documents).map(({ ref }) => ({ ref })),
    ...{
      inputDigest: sha256('3'.repeat(64)),
      contextDigest: sha256('4'.repeat(64)),
      projectDigest: sha256(project.digest),
    },
    policies: policies.map(({ digest, sources, content, ...names }) => ({
      ...{ ...names, digest: sha256(digest), sources: sha256(sources) },
      ...(content !== undefined && { content: sha256(content) }),
    })),
    ...{ evaluated: { objects: set.entries.length, rules: 1 }, findings: [], passed: {} },
    requester: { id: 'alice', how: 'oidc', trust: 'verified' },
    ...(environment.approvals && {
      approvalRule: {
        required: environment.approvals.map(({ role, count }) => ({ role, count })),
        got,
        excluded: [],
      },
    }),
    ...(options.revision !== undefined && {
      change: { system: 'git', id: options.revision, trust: 'asserted' },
    }),
  };
  const statement = Buffer.from(
    JSON.stringify({
      _type: 'https://in-toto.io/Statement/v1',
      subject: [{ name: 'set.txt', digest: sha256(set.digest) }],
      predicateType: options.isLarge === true ? LARGE_PREDICATE_TYPE : DECISION_PREDICATE_TYPE,
      predicate: edit(predicate),
      ...options.statement,
    }),
  );
  const signer = readSigner(pairOf(options.signer ?? 'ci').privateKeyPem);
  const record = await options.ledger.append(await signStatement(statement, signer), signer);
  const statements = [...approvals, ...(options.statements ?? [])].map(({ bytes }) => bytes);
  const files = changeFilesOf({
    listing: set.listing,
    documents,
    record: Buffer.from(JSON.stringify(record)),
    statements,
  });
  return { files, record, recordDigest: hash('sha256', statement), setDigest: set.digest, approvals };
}

const sha256 = (digest: string): { readonly sha256: string } => ({ sha256: digest });

/** The same bundle with one file replaced, or without it. */
export function withFile(files: ChangeFiles, path: string, content: string | undefined): ChangeFiles {
  const changed = new Map(files);
  if (content === undefined) changed.delete(path);
  else changed.set(path, Buffer.from(content));
  return changed;
}
