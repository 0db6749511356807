// SPDX-License-Identifier: Apache-2.0
// For `doctor`: examines whether a Project has everything that a protected environment needs. The webhook admits a change there only with a
// signed record, so it needs a source of records, a trusted key and a trusted ledger.
import { signersFor } from '../../attest/trust/index.ts';
import { requiredRules } from '../../engine/approvals/lifts.ts';
import { isProtected } from '../../engine/config/delivery.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import { trustOf } from '../../project/people/standing.ts';
import type { Diagnosis } from '../../webhook/index.ts';

const subject = 'require';

/** Says nothing about environments that have no `approvals`, `promotion` or required record. @throws {AttestError} TRUST_SHAPE */
export const examineProtection = (project: Project): readonly Diagnosis[] =>
  project.environments.flatMap((environment): readonly Diagnosis[] => {
    const title = `environment ${JSON.stringify(environment.name)}`;
    if (isProtected(environment)) return examineProtected(environment, title, project);
    if (environment.promotion !== undefined) {
      const message = `${title} has promotion, but the webhook admits images that have not soaked`;
      return [{ subject, result: 'warn', message, hint: 'set "require: [policy, record]"' }];
    }
    const { approvals } = environment;
    const onlyLifts = approvals?.length !== 0 && requiredRules(approvals).length === 0;
    if (onlyLifts || environment.require !== undefined) return [];
    const message = `${title} has approvals, but the webhook admits changes that nobody approved`;
    const hint =
      'set "require: [policy, record]" (docs/start/protected-environment.md), or "require: [policy]" if only pipelines check approvals';
    return [{ subject, result: 'warn', message, hint }];
  });

function examineProtected(
  { name, enforceRecord = 'deny' }: Environment,
  title: string,
  project: Project,
): readonly Diagnosis[] {
  const trust = trustOf(project);
  const lacks = [
    (project.recordSources ?? []).length === 0 && {
      what: 'the Project has no recordSources',
      hint: 'name a registry, a folder or a ledger under recordSources (docs/reference/delivery.md#record-sources)',
    },
    signersFor(trust, { use: 'record', environment: name }).length === 0 && {
      what: 'no key is trusted to sign its records',
      hint: `add the key of the pipeline to trust.keys, with "uses: [record]" and "environments: [${name}]"`,
    },
    (project.trust?.logs ?? []).length === 0 && {
      what: 'the Project trusts no ledger',
      hint: 'add the output of countersign records trusted-root to trust.logs',
    },
  ].filter((one) => one !== false);
  const isLenient = enforceRecord === 'warn' || enforceRecord === 'audit';
  const result = isLenient ? 'warn' : 'fail';
  const found = lacks.map(
    ({ what, hint }): Diagnosis => ({
      subject,
      result,
      message: `${title} can accept no record, because ${what}`,
      hint,
    }),
  );
  if (isLenient) {
    const message = `${title} admits changes without a record, because it has "enforceRecord: ${enforceRecord}"`;
    return [
      ...found,
      {
        subject,
        result,
        message,
        hint: 'remove that line once everything that runs is approved (docs/guides/delivery.md#switch-it-on-where-things-already-run)',
      },
    ];
  }
  return found.length > 0 ? found : [{ subject, result: 'ok', message: `${title} requires a record` }];
}
