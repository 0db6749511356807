// SPDX-License-Identifier: Apache-2.0
// The digests that tie a check, and the approvals that it counts, to one environment instead of the whole Project.
import type { ApprovalCount, ChangeOrigin } from '../approvals/approval.ts';
import { credentialsDigest, digestOfAll, peopleOfCheck, settingsDigestOf } from '../config/binding.ts';
import { isProtected } from '../config/delivery.ts';
import type { Environment, Project } from '../config/project.ts';
import type { PolicyReference } from './decide/decision.ts';

/** What the checks of an environment are bound to. Digests are SHA-256 in hex. */
export interface EnvironmentBinding {
  readonly settingsDigest: string;
  /** The content of each policy that the Project lists. Packs are part of the settings, and policies from flags are not bound. */
  readonly policies: readonly string[];
  /** The digest of the keys and logins of each person, by name. Empty if the environment requires no approvals. */
  readonly credentials: Readonly<Record<string, string>>;
}

/** The digests that the record of a check states. `approversDigest` is absent if no approval was counted. */
export interface RecordedBinding {
  readonly settingsDigest: string;
  readonly policiesDigest: string;
  readonly approversDigest?: string;
}

/** A policy of a verifier. `isOwn` marks those that the Project lists, which approvals bind. */
export type PolicyInForce = PolicyReference & { readonly isOwn?: true };

/** Whether other machines rely on the checks of an environment. Its policies then get a digest that is equal on every machine. */
export const isBound = (environment: Environment | undefined): boolean =>
  environment !== undefined && (isProtected(environment) || environment.approvals !== undefined);

/** The binding of an environment whose Project lists the policies `own`. Undefined if nobody relies on its checks. */
export function bindingOf(
  project: Project,
  environment: Environment,
  own: readonly { readonly reference: PolicyReference }[],
): EnvironmentBinding | undefined {
  const settingsDigest = settingsDigestOf(project, environment.name);
  if (settingsDigest === undefined || !isBound(environment)) return undefined;
  return {
    settingsDigest,
    policies: own.map(({ reference }) => contentOf(reference)),
    credentials: environment.approvals === undefined ? {} : credentialsOf(project),
  };
}

const shared = new WeakMap<Project, EnvironmentBinding['credentials']>();

/** All environments of a Project share these digests. */
function credentialsOf(project: Project): EnvironmentBinding['credentials'] {
  const { people = [] } = project;
  const credentials =
    shared.get(project) ??
    Object.fromEntries(people.map(({ name }) => [name, credentialsDigest(project, name)]));
  shared.set(project, credentials);
  return credentials;
}

/** The digests for the record of a check that counted these approvals. */
export function recordedBinding(
  { settingsDigest, policies, credentials }: EnvironmentBinding,
  count: ApprovalCount | undefined,
  requester: ChangeOrigin['requester'],
): RecordedBinding {
  // A member of one of the provider's groups is not listed, and has only a name.
  const known = peopleOfCheck(count?.got, requester).map(
    (name) => (Object.hasOwn(credentials, name) && credentials[name]) || credentialsDigest({}, name),
  );
  return {
    settingsDigest,
    policiesDigest: digestOfAll(policies),
    ...(known.length > 0 && { approversDigest: digestOfAll(known) }),
  };
}

/** The policies of an environment, as a verifier of change bundles needs them. */
export function policiesInForce({
  policies,
  binding,
}: {
  readonly policies: readonly { readonly reference: PolicyReference }[];
  readonly binding?: EnvironmentBinding;
}): readonly PolicyInForce[] {
  // A flag may name a copy of one of the Project's policies, which must not count twice.
  const own = [...(binding?.policies ?? [])];
  return policies.map(({ reference }) => {
    if (contentOf(reference) !== own[0]) return reference;
    own.shift();
    return { ...reference, isOwn: true };
  });
}

/** The digest of a policy that is equal on every machine. A ready-made module has no `content`, and needs none. */
export const contentOf = ({ content, digest }: PolicyReference): string => content ?? digest;
