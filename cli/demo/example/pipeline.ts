// SPDX-License-Identifier: Apache-2.0
// The example's CI jobs and its cluster. Both talk to a real server, as `check --server` and an API server do.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { send } from '../../../attest/oci/http.ts';
import { at, textAt } from '../../../base/json/fields.ts';
import { parseJson, parseJsonBytes } from '../../../base/json/parse.ts';
import { defaultedOf } from '../../../engine/delivery/compare/expected.ts';
import { type Document, readDocuments } from '../../../engine/manifest/index.ts';
import { listSet } from '../../../engine/record/set.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../../project/installation.ts';
import { openConnection } from '../../../project/server/connection.ts';
import { postCheck } from '../../check/server/request.ts';
import { STATE } from '../../init/state.ts';
import { DELIVERER, type EnvironmentName, GITLAB, idOf, JOB_AUDIENCE, repositoryOf } from './cast.ts';
import { openIssuer } from './issuer.ts';
import { commitOf, manifestOf, type Release } from './manifests.ts';
import { keyFile } from './project.ts';

/** The result of a CI job's check. */
interface JobResult {
  readonly isAllowed: boolean;
  /** The signed record as JSON. */
  readonly record: string;
}

/** How a write differs from a deployment by the pipeline. */
export interface ApplyOptions {
  readonly user?: string;
  readonly dryRun?: boolean;
}

export interface Pipeline {
  /** The id token of a job of this release. */
  token(release: Release, environment: EnvironmentName): Promise<string>;
  /** Rejects with {AttestError} SERVER_* */
  check(release: Release, environment: EnvironmentName): Promise<JobResult>;
  /** Sends the objects to the webhook, and stops at the first denial. Returns the text of that denial. */
  apply(release: Release, environment: EnvironmentName, how?: ApplyOptions): Promise<string | undefined>;
}

const BOUNDS = { maxBytes: 1024 * 1024, timeoutMs: 60_000 } as const;

function claimsOf(release: Release, environment: EnvironmentName): object {
  const { owner, group } = release.application;
  const project = repositoryOf(release.application);
  return {
    ...{ iss: GITLAB, aud: JOB_AUDIENCE, sub: `project_path:${project}:ref_type:branch:ref:main` },
    ...{ project_path: project, namespace_path: group, user_login: owner, user_id: String(idOf(owner)) },
    ...{ ref: 'main', ref_type: 'branch', ref_protected: 'true', sha: commitOf(release), environment },
    pipeline_id: String(Number.parseInt(commitOf(release).slice(0, 4), 16)),
  };
}

/** @param url the address of the server that keeps its state in the example's folder */
export function openPipeline(folder: string, url: string, now: () => Date): Pipeline {
  const { toolchain } = findInstallation();
  const reader = openYamlReader(toolchain);
  const issuer = openIssuer(readFileSync(keyFile(folder, 'jobs'), 'utf8'));
  const ca = readFileSync(join(folder, STATE, 'ca.crt'), 'utf8');
  const rules = {
    plainHttp: false,
    privateHosts: ['127.0.0.1'],
    certificates: new Map([[new URL(url).host, ca]]),
  };
  /** The objects that the cluster holds. */
  const stored = new Map<string, unknown>();
  const token: Pipeline['token'] = (release, environment) =>
    issuer.issue(claimsOf(release, environment), now());

  function read(release: Release, environment: EnvironmentName) {
    const source = {
      name: `deploy/${environment}.yaml`,
      bytes: Buffer.from(manifestOf(release, environment)),
    };
    return { ...source, documents: readDocuments([source], reader) };
  }

  async function admit(
    { value }: Document,
    { user = DELIVERER, dryRun = false }: ApplyOptions,
  ): Promise<string | undefined> {
    const object = await defaultedOf(Object(value), toolchain);
    const [kind = '', name, namespace] = [
      textAt(value, 'kind'),
      textAt(value, 'metadata', 'name'),
      textAt(value, 'metadata', 'namespace'),
    ];
    const version = { group: textAt(value, 'apiVersion') === 'v1' ? '' : 'apps', version: 'v1' };
    const id = `${kind}/${namespace}/${name}`;
    const oldObject = stored.get(id);
    const request = {
      ...{ uid: randomUUID(), name, namespace, object, oldObject, dryRun, userInfo: { username: user } },
      kind: { ...version, kind },
      resource: { ...version, resource: `${kind.toLowerCase()}s` },
      operation: oldObject === undefined ? 'CREATE' : 'UPDATE',
    };
    const body = Buffer.from(
      JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }),
    );
    const headers = { 'content-type': 'application/json' };
    const reply = await send(
      { method: 'POST', url: new URL('/v1/admit?timeout=30s', url), headers, body, ...BOUNDS },
      rules,
    );
    const response = at(parseJson(reply.body.toString()), 'response');
    if (at(response, 'allowed') !== true)
      return textAt(response, 'status', 'message') ?? `status ${reply.status}`;
    if (!dryRun) stored.set(id, object);
    return undefined;
  }

  return {
    token,
    async check(release, environment) {
      const { name, bytes, documents } = read(release, environment);
      const request = {
        ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'CheckRequest' },
        setDigest: listSet(documents, false).digest,
        files: [{ name, content: bytes.toString('base64') }],
        ...{ application: release.application.name, revision: release.revision ?? release.version },
        ...release.purpose,
      };
      const connection = openConnection({ url: new URL(url), ca, hint: 'start the demo again' });
      const bearer = `Bearer ${await token(release, environment)}`;
      const sent = postCheck({ call: (one) => connection.send(one, bearer) }, environment, request);
      const reply: unknown = parseJsonBytes(await sent.finally(connection.close));
      return {
        isAllowed: at(reply, 'decision', 'verdict') === 'allow',
        record: `${JSON.stringify(at(reply, 'record'))}\n`,
      };
    },
    async apply(release, environment, how = {}) {
      for (const document of read(release, environment).documents) {
        const denial = await admit(document, how);
        if (denial !== undefined) return denial;
      }
      return undefined;
    },
  };
}
