// SPDX-License-Identifier: Apache-2.0
// Finds the files behind a source of Flux, such as a GitRepository: those of the checked repository, or a fetched copy.
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { EngineError } from '../../error.ts';
import { type Document, fieldOf, textField } from '../../manifest/index.ts';
import type { Remote, RemoteArtifact, RemoteRepository } from '../remote.ts';
import { isSameRepository } from './address.ts';
import { checkedRepository, fetchedRepository, type Repository } from './argo/repository.ts';
import type { GitOpsContext } from './context.ts';
import { referencedObject } from './objects.ts';
import type { SpecNode } from './spec.ts';
import { STAND_IN } from './unknown.ts';

export const SOURCES = 'source.toolkit.fluxcd.io/';

/** The name that `flux bootstrap` and the Flux Operator give to the source of a cluster's own repository. */
const BOOTSTRAP = 'flux-system';

const specOf = (reference: SpecNode, { value }: Document): SpecNode =>
  reference.standingFor(fieldOf(value, 'spec') ?? null);

/** Refuses a source whose content cannot be had. Its part then counts as not checked. */
function refuseAbsent(reference: SpecNode, why: string, hint: string): never {
  const [kind, own] = ['kind', 'name'].map((key) => reference.at(key).text());
  const name = own === undefined ? 'the chart' : `${kind} ${JSON.stringify(own)}`;
  throw new EngineError('RENDER_REMOTE', `${name} ${why}`, { location: reference.location(), hint });
}

/** The `spec` of the source that a reference names. @throws {EngineError} RENDER_REMOTE if its manifest is missing */
export function declaredSpec(
  reference: SpecNode,
  namespace: string | undefined,
  context: GitOpsContext,
): SpecNode {
  const source = referencedObject(reference, SOURCES, namespace, context);
  if (source !== undefined) return specOf(reference, source);
  return refuseAbsent(
    reference,
    'is not declared, so its address is unknown',
    context.search === undefined
      ? 'pass its manifest with --values-from FILE, or a downloaded chart with --chart PATH'
      : 'check a folder that also holds its manifest',
  );
}

/** The fetched copy of a remote. @throws {EngineError} RENDER_REMOTE | RENDER_FETCH | RENDER_DIGEST */
export function fetched(remote: Remote, reference: SpecNode, context: GitOpsContext): Repository {
  if (/\$\{/.test(JSON.stringify(remote)) || JSON.stringify(remote).includes(STAND_IN))
    return refuseAbsent(
      reference,
      'has an address or version that only the cluster knows',
      'write the address and the version into the repository, unencrypted',
    );
  return fetchedRepository(remote, reference, context);
}

/** The texts that are present, by the names that a remote has for them. */
const present = (fields: Readonly<Record<string, SpecNode>>): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([key, { value }]) => (value ? [[key, String(value)] as const] : [])),
  );

export function artifactAt(spec: SpecNode): RemoteArtifact {
  const ref = spec.at('ref');
  const choices = [
    present({ digest: ref.at('digest') }),
    ref.at('semver').isPresent
      ? present({ semver: ref.at('semver'), semverFilter: ref.at('semverFilter') })
      : {},
    present({ tag: ref.at('tag') }),
  ];
  return {
    kind: 'artifact',
    url: spec.at('url').requiredText().replace(/\/+$/, ''),
    ...choices.find((choice) => Object.keys(choice).length > 0),
    ...present({ mediaType: spec.at('layerSelector').at('mediaType') }),
  };
}

/** As in Flux, a commit counts first, then a full name, a range, a tag and a branch. Without any, Flux takes the branch `master`. */
function repositoryAt(spec: SpecNode): RemoteRepository {
  const { commit, name, semver, tag, branch } = present(
    Object.fromEntries(
      spec
        .at('ref')
        .keys()
        .map((key) => [key, spec.at('ref').at(key)]),
    ),
  );
  const exact = commit ?? name;
  const named = tag === undefined ? `refs/heads/${branch ?? 'master'}` : `refs/tags/${tag}`;
  return {
    kind: 'git',
    url: spec.at('url').requiredText(),
    ...(exact === undefined && semver !== undefined ? { semver } : { ref: exact ?? named }),
    ...(spec.at('recurseSubmodules').flag() && { submodules: true }),
  };
}

/**
 * The repository that a source stands for. If it is not known whether that is the checked one, it is if the checked one has `path`.
 * @param path the folder or chart that is wanted from the source
 * @throws {EngineError} RENDER_REMOTE | RENDER_FETCH | RENDER_DIGEST
 */
export function repositoryOf(
  reference: SpecNode,
  path: string,
  namespace: string | undefined,
  context: GitOpsContext,
): Repository {
  const here = checkedRepository(context);
  const source = reference.isPresent ? referencedObject(reference, SOURCES, namespace, context) : undefined;
  const folder = resolve(context.root, path.replace(/^\/+/, ''));
  const hasPath = existsSync(folder) && context.search?.isFetched !== true;
  const kind = reference.at('kind').text();
  const isFetchable = kind === 'GitRepository' || kind === 'OCIRepository';
  if (context.find === undefined || !reference.isPresent || (!isFetchable && context.search === undefined))
    return here;
  if ((isFetchable && source === undefined) || (context.isRootGiven && hasPath)) return here;
  const spec = source && isFetchable ? specOf(reference, source) : undefined;
  const url = spec?.at('url').text();
  if (spec !== undefined && url === undefined) return here;
  const isHere = url === undefined ? false : isChecked(url, source, context);
  if (isHere === true || (isHere === undefined && hasPath)) return here;
  try {
    if (spec === undefined)
      return refuseAbsent(
        reference,
        'cannot be fetched',
        'download its files, and run countersign check --from FILE --root FOLDER',
      );
    return fetched(kind === 'GitRepository' ? repositoryAt(spec) : artifactAt(spec), reference, context);
  } catch (unfetched) {
    // Artifacts and buckets are often filled from the checked repository. Its top folder always exists, which proves nothing.
    const mayStandIn =
      kind !== 'GitRepository' && hasPath && (folder !== resolve(context.root) || !context.search);
    if (!(unfetched instanceof EngineError) || unfetched.code !== 'RENDER_REMOTE' || !mayStandIn)
      throw unfetched;
    return { ...here, unfetched };
  }
}

/** Whether a source is the checked repository. Without Git remotes, the address that the cluster was bootstrapped from tells. */
function isChecked(url: string, source: Document | undefined, context: GitOpsContext): boolean | undefined {
  const isHere = context.isHere?.(url);
  // A repository keeps this source when it is renamed, mirrored under another name, or published as an artifact.
  if (isHere === true || source?.id?.name === BOOTSTRAP) return isHere || undefined;
  if (source?.id?.kind !== 'GitRepository') return false;
  const own = context.objects
    .filter(({ id }) => id?.kind === 'GitRepository' && id.name === BOOTSTRAP)
    .flatMap(({ value }) => textField(fieldOf(value, 'spec'), 'url') ?? []);
  const isOwn = context.search === undefined ? undefined : isSameRepository(url, own);
  return isOwn === true ? undefined : (isHere ?? isOwn);
}
