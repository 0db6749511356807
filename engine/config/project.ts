// SPDX-License-Identifier: Apache-2.0
// Reads and validates the Project (`countersign.yaml`): the one file that configures environments, policies, trust and people.
import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '../../base/json/fields.ts';
import { quotedList } from '../../base/text.ts';
import { EngineError } from '../error.ts';
import type { Source } from '../manifest/index.ts';
import { malformedName } from '../policy/namespaces/index.ts';
import { canonicalBytes } from '../record/canonical.ts';
import type { YamlReader } from '../toolchain/yaml.ts';
import { actorFaults } from './actors.ts';
import { settingsDigestsOf } from './binding.ts';
import { startSeconds } from './delivery.ts';
import { deployerFaults } from './deployers.ts';
import { declaredTwice } from './duplicates.ts';
import { allEnvironments, findEnvironment, namesOf } from './environments.ts';
import { exemptionFaults } from './exemptions.ts';
import { type FileFault, readProjectFile, refuseFaults } from './file.ts';
import { inventoryFaults } from './inventory.ts';
import { selectorFaults } from './namespaces.ts';
import { peopleFaults } from './people.ts';
import { processFaults } from './process_faults.ts';
import { recordSourceFaults } from './record_sources.ts';
import { retentionFaults } from './retention.ts';
import type { SchemaFault } from './schema.ts';
import { schemaFaults } from './schema_faults.ts';
import type { Environment } from './sections.ts';
import { serverFaults, withServers } from './server.ts';
import type { Project } from './shape.ts';
import { sshFaults, withSshKeys } from './ssh.ts';
import {
  type MainFile,
  NO_SURROUNDINGS,
  type PlainProject,
  type ResolvedProject,
  resolveProject,
  type Surroundings,
} from './teams/resolve.ts';
import { uiFaults } from './ui.ts';

export type {
  ArchiveIn,
  Attestations,
  CustomKind,
  Environment,
  LedgerSettings,
  ProjectIssuer,
} from './sections.ts';
export type { Project };

export { type Surroundings, startSeconds };

/**
 * Reads a Project. Unknown keys are errors, because a misspelt key must not silently disable a check.
 * @throws {EngineError} PROJECT_SYNTAX | PROJECT_SCHEMA with one problem, line and column for each fault
 */
export function readProject(source: Source, reader: YamlReader, surroundings = NO_SURROUNDINGS): Project {
  const { stated, teamFiles, given, json } = readResolved(source, reader, surroundings);
  const project = withServers({
    ...stated,
    environments: stated.environments ?? [],
    unmapped: stated.unmapped ?? 'deny',
    policies: stated.policies ?? [],
    ...(teamFiles !== undefined && { teamFiles }),
    digest: hash('sha256', canonicalBytes(json), 'hex'),
    settingsDigests: settingsDigestsOf(stated),
  });
  return withSshKeys(project, given);
}

/**
 * Reads and validates a Project, with plain environments in the place of `include` and `minimums`. `json` is the text behind its digest,
 * so the output of `render` has the same digest. @throws {EngineError} as `readProject`
 */
export function readResolved(
  source: Source,
  reader: YamlReader,
  surroundings: Surroundings,
): ResolvedProject & { readonly json: Uint8Array } {
  const file = readProjectFile(source, reader);
  const name = JSON.stringify(source.name);
  const main: unknown = file.document.value;
  refuseFaults(
    schemaFaults(main).map((fault) => ({ file, ...fault })),
    `${name} is not a Project`,
    'docs/reference/countersign-yaml.md lists every key',
  );
  const resolved = resolveProject(file, isMainFile(main) ? main : {}, reader, surroundings);
  const { stated, originOf } = resolved;
  const located = (faults: readonly SchemaFault[]): readonly FileFault[] =>
    faults.map(({ pointer, message }) => ({ ...originOf(pointer), message }));
  refuseFaults(located(malformedIn(stated)), `${name} is not a Project`);
  // Otherwise the order of contradicting settings would decide which one applies.
  const contradictions = [...declaredTwice(stated), ...peopleFaults(stated), ...retentionFaults(stated)];
  refuseFaults(located(contradictions), `${name} is ambiguous`);
  // The file's own JSON keeps integers of 64 bits exact.
  const json = isDeepStrictEqual(stated, main) ? file.document.json : Buffer.from(JSON.stringify(stated));
  return { ...resolved, json };
}

// The schema has already checked the shape. This function only tells the compiler.
const isMainFile = (value: unknown): value is MainFile => isRecord(value);

/** Finds values that fit the schema but are invalid, such as malformed globs, dates and selectors. They could silently disable rules. */
function malformedIn(stated: PlainProject): readonly SchemaFault[] {
  const globs = (stated.policies ?? []).flatMap(({ namespaces = [] }, index) => {
    const malformed = malformedName(namespaces);
    if (malformed === undefined) return [];
    const pointer = `/policies/${index}/namespaces/${namespaces.indexOf(malformed)}`;
    const message = `${JSON.stringify(malformed)} is not a valid glob`;
    return [{ message, pointer }];
  });
  return [
    ...globs,
    ...exemptionFaults(stated),
    ...selectorFaults(stated),
    ...inventoryFaults(stated),
    ...recordSourceFaults(stated),
    ...actorFaults(stated),
    ...uiFaults(stated),
    ...sshFaults(stated),
    ...deployerFaults(stated),
    ...serverFaults(stated),
    ...processFaults(stated),
  ];
}

/** Finds an environment by name; `review/42` finds `review/*`. @throws {EngineError} ENVIRONMENT_UNKNOWN with the known names */
export function environmentNamed(project: Pick<Project, 'environments'>, name: string): Environment {
  const found = findEnvironment(project, name);
  if (found !== undefined) return found;
  const pattern = project.environments.find(
    (one) => one.name.endsWith('/*') && name.startsWith(one.name.slice(0, -1)),
  );
  if (pattern !== undefined)
    throw new EngineError('ENVIRONMENT_UNKNOWN', `there is no environment ${JSON.stringify(name)}`, {
      hint: `the * of ${pattern.name} becomes part of a namespace, so use only lower-case letters, digits and "-" for it`,
    });
  const known = namesOf(project.environments, name);
  throw new EngineError('ENVIRONMENT_UNKNOWN', `there is no environment ${JSON.stringify(name)}`, {
    hint: known === '' ? 'the Project declares no environments' : `the Project declares: ${known}`,
  });
}

/**
 * Returns the Project with only the environments of one cluster. Other clusters may have namespaces with the same names.
 * @throws {EngineError} ENVIRONMENT_UNKNOWN if the cluster has no environment, or if environments have clusters and `cluster` is undefined
 */
export function projectIn(cluster: string | undefined, project: Project): Project {
  const clusters = new Set(project.environments.flatMap((environment) => environment.cluster ?? []));
  const known = quotedList([...clusters]);
  if (cluster === undefined && clusters.size > 0)
    throw new EngineError(
      'ENVIRONMENT_UNKNOWN',
      'the Project has environments for specific clusters: pass --cluster NAME',
      {
        hint: `the Project has the clusters: ${known}`,
      },
    );
  // A misspelt cluster would remove environments and their rules. So an unknown cluster is accepted only if objects without an environment
  // are denied, and some environments apply to every cluster.
  const isEverywhere =
    clusters.size > 0 && project.environments.some((environment) => environment.cluster === undefined);
  if (cluster !== undefined && !clusters.has(cluster) && !(isEverywhere && project.unmapped === 'deny'))
    throw new EngineError(
      'ENVIRONMENT_UNKNOWN',
      `no environment belongs to cluster ${JSON.stringify(cluster)}`,
      {
        hint:
          known === ''
            ? 'no environment of the Project sets a cluster'
            : `the Project has the clusters: ${known}`,
      },
    );
  const isHere = (one: Environment): boolean => one.cluster === undefined || one.cluster === cluster;
  const elsewhere = allEnvironments(project).filter((one) => !isHere(one));
  const environments = project.environments.filter(isHere);
  return { ...project, environments, ...(elsewhere.length > 0 && { elsewhere }) };
}
