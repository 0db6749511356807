// SPDX-License-Identifier: Apache-2.0
// Reads and validates the Project (`countersign.yaml`): the one file that configures environments, policies, trust and people.
import { hash } from 'node:crypto';
import { isRecord } from '../../base/json/fields.ts';
import { quotedList } from '../../base/text.ts';
import { EngineError, type Problem } from '../error.ts';
import { type Document, locate, readDocuments, type Source } from '../manifest/index.ts';
import { malformedName } from '../policy/namespaces/index.ts';
import { canonicalBytes } from '../record/canonical.ts';
import type { YamlReader } from '../toolchain/yaml.ts';
import { actorFaults } from './actors.ts';
import { settingsDigestsOf } from './binding.ts';
import { durationMs } from './delivery.ts';
import { deployerFaults } from './deployers.ts';
import { declaredTwice } from './duplicates.ts';
import { allEnvironments } from './environments.ts';
import { exemptionFaults } from './exemptions.ts';
import { inventoryFaults } from './inventory.ts';
import { selectorFaults } from './namespaces.ts';
import { peopleFaults } from './people.ts';
import { validate } from './project.validate.js';
import { recordSourceFaults } from './record_sources.ts';
import { retentionFaults } from './retention.ts';
import { faultsBy } from './schema.ts';
import type { Environment } from './sections.ts';
import { serverFaults, withServers } from './server.ts';
import type { Project } from './shape.ts';
import { sshFaults, withSshKeys } from './ssh.ts';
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

type ProjectDocument = Partial<Omit<Project, 'digest' | 'settingsDigests'>>;

/** Says in words what the pattern of a duration wants. Only those patterns start with a number. */
function withExample(message: string): string {
  const pattern = /^must match pattern "(\^(?:\((?:0\|)?)?\[1-9\].*)"$/.exec(message)?.[1];
  if (pattern === undefined) return message;
  const examples = [...new Set(pattern.match(/[smhd]/g))].map((unit) => `5${unit}`);
  return `must be a duration such as ${examples.join(' or ')}, and match pattern "${pattern}"`;
}

/**
 * Reads a Project. Unknown keys are errors, because a misspelt key must not silently disable a check.
 * @throws {EngineError} PROJECT_SYNTAX | PROJECT_SCHEMA with one problem, line and column for each fault
 */
export function readProject(source: Source, reader: YamlReader): Project {
  const document = onlyDocument(source, reader);
  // A failed `if` only repeats the fault of its branch.
  const faults = faultsBy(validate)(document.value).filter(
    ({ message }) => !/^must match "(?:then|else)"/.test(message),
  );
  const stated: unknown = document.value;
  if (faults.length > 0 || !isProjectDocument(stated)) {
    const problems = faults.map(
      ({ pointer, message }): Problem => ({
        message: withExample(message),
        location: locate(source, document, pointer),
      }),
    );
    throw new EngineError('PROJECT_SCHEMA', `${JSON.stringify(source.name)} is not a Project`, {
      problems,
      hint: 'docs/reference/countersign-yaml.md lists every key',
    });
  }
  refuseMalformed(stated, source, document);
  refuseAmbiguous(stated, source, document);
  const project = withServers({
    ...stated,
    environments: stated.environments ?? [],
    unmapped: stated.unmapped ?? 'deny',
    policies: stated.policies ?? [],
    digest: hash('sha256', canonicalBytes(document.json), 'hex'),
    settingsDigests: settingsDigestsOf(stated),
  });
  return withSshKeys(project);
}

// The schema has already checked the shape. This function only tells the compiler.
const isProjectDocument = (value: unknown): value is ProjectDocument => isRecord(value);

function onlyDocument(source: Source, reader: YamlReader): Document {
  let documents: readonly Document[];
  try {
    documents = readDocuments([source], reader);
  } catch (cause) {
    // Other errors are faults of the installation, not of the Project.
    if (!(cause instanceof EngineError) || !cause.code.startsWith('INPUT_')) throw cause;
    const { location, problems, message } = cause;
    throw new EngineError(cause.code === 'INPUT_SHAPE' ? 'PROJECT_SCHEMA' : 'PROJECT_SYNTAX', message, {
      cause,
      problems,
      ...(location === undefined ? {} : { location }),
    });
  }
  const [first, second] = documents;
  if (first === undefined || second !== undefined) {
    throw new EngineError(
      'PROJECT_SYNTAX',
      `${JSON.stringify(source.name)} has ${documents.length} documents, but a Project must be exactly one`,
    );
  }
  return first;
}

/** Refuses values that fit the schema but are invalid, such as malformed globs, dates and selectors. They could silently disable rules. */
function refuseMalformed(stated: ProjectDocument, source: Source, document: Document): void {
  const globs = (stated.policies ?? []).flatMap(({ namespaces = [] }, index) => {
    const malformed = malformedName(namespaces);
    if (malformed === undefined) return [];
    const pointer = `/policies/${index}/namespaces/${namespaces.indexOf(malformed)}`;
    const message = `${JSON.stringify(malformed)} is not a valid glob`;
    return [{ message, pointer }];
  });
  const problems = [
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
  ].map(({ message, pointer }): Problem => ({ message, location: locate(source, document, pointer) }));
  if (problems.length > 0)
    throw new EngineError('PROJECT_SCHEMA', `${JSON.stringify(source.name)} is not a Project`, { problems });
}

/** Refuses contradicting settings, because otherwise their order would decide which one applies. */
function refuseAmbiguous(stated: ProjectDocument, source: Source, document: Document): void {
  const problems = [...declaredTwice(stated), ...peopleFaults(stated), ...retentionFaults(stated)].map(
    ({ message, pointer }): Problem => ({ message, location: locate(source, document, pointer) }),
  );
  if (problems.length > 0)
    throw new EngineError('PROJECT_SCHEMA', `${JSON.stringify(source.name)} is ambiguous`, { problems });
}

/** Finds an environment by name. @throws {EngineError} ENVIRONMENT_UNKNOWN with the names of all environments */
export function environmentNamed(project: Pick<Project, 'environments'>, name: string): Environment {
  const found = project.environments.find((environment) => environment.name === name);
  if (found !== undefined) return found;
  const known = project.environments.map((environment) => environment.name).join(', ');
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

const PRODUCTION_SECONDS = 8 * 3600;
const MOST_SECONDS = 7 * 86_400;

/** How many seconds after an allow the set may first be applied. Default: eight hours in production, otherwise seven days. */
export function startSeconds({ tier, startWithin }: Environment): number {
  if (startWithin === undefined) return tier === 'production' ? PRODUCTION_SECONDS : MOST_SECONDS;
  return Math.min(durationMs(startWithin) / 1000, MOST_SECONDS);
}
