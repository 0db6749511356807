// SPDX-License-Identifier: Apache-2.0
// The checks of `countersign doctor` on the ValidatingWebhookConfiguration in the cluster: whether it is switched on, whether its CAs are
// valid, and whether its rules and match conditions send the right requests.

import { X509Certificate } from 'node:crypto';
import { orUndefined } from '../../base/error.ts';
import { at, isRecord, listAt, textAt, textsAt } from '../../base/json/fields.ts';
import { DAY_MS } from '../../base/units.ts';
import type { Project } from '../../engine/config/project.ts';
import { differingKeys, ownServer } from '../../project/installed.ts';
import { excludesOnlyApplications } from '../registration/configuration/argo_sync.ts';
import { isOwnCondition } from '../registration/configuration/conditions.ts';
import type { WebhookConfiguration } from '../registration/configuration/model.ts';
import { SUBRESOURCE_CONDITIONS } from '../registration/configuration/subresources.ts';
import { ANNOTATIONS, type StoredConfiguration } from '../registration/stored.ts';
import { type Diagnosis, diagnosesFor, shortList } from './diagnosis.ts';
import { rulesMatch } from './objects.ts';

const PRINT_AGAIN = 'start the server with --register, or apply the output of serve --print-manifest again';
/** A server with `--register` starts to replace its CA 180 days before it expires. A CA this close to its expiry is not being replaced. */
const CA_WARNING_MS = 90 * DAY_MS;

/**
 * Checks that the API server calls the webhook at all, and refuses requests when the call fails. An operator sets the annotation "off" to
 * switch the webhook off. The annotation "claim" exists only if a server maintains the configuration itself (`--register`).
 */
export function checkRegistration(name: string, stored: StoredConfiguration | undefined): Diagnosis {
  const { ok, warn, fail } = diagnosesFor('registration');
  const title = `the ValidatingWebhookConfiguration ${JSON.stringify(name)}`;
  if (stored === undefined)
    return fail(
      `${title} is missing, so nothing is evaluated`,
      'create it as docs/operate/recovery.md#everything-is-denied says, or name another with --configuration',
    );
  const reason = stored.annotation('off');
  if (stored.webhooks.length === 0)
    return reason === undefined
      ? fail(
          `${title} has no webhook, so nothing is evaluated`,
          'a server with --register fills it once it is ready: read its log and /readyz',
        )
      : fail(
          `the webhook is switched off (${JSON.stringify(reason)}), so nothing is evaluated`,
          `kubectl annotate validatingwebhookconfiguration ${name} ${ANNOTATIONS.off}-`,
        );
  if (reason !== undefined)
    return warn(
      `${title} is marked as off, but still has its webhook`,
      'no server has removed the webhook yet: docs/operate/recovery.md#everything-is-denied has the command that does',
    );
  if (textAt(stored.webhooks[0], 'failurePolicy') !== 'Fail')
    return fail(`${title} allows every request that the webhook does not answer`, PRINT_AGAIN);
  return ok(
    `${title} is ${stored.annotation('claim') === undefined ? 'kept by hand' : 'kept by the server'}`,
  );
}

/** Checks that the server signs with the key that the Project states for it. Empty if either is unknown. */
export function checkServerKey(
  stored: StoredConfiguration,
  project: Project | undefined,
): readonly Diagnosis[] {
  const { ok, fail } = diagnosesFor('key');
  const [stated, key] = [project && ownServer(project), stored.annotation('recordKey')];
  if (stated === undefined || key === undefined) return [];
  return [
    differingKeys(stated, { ...stated, key }).length === 0
      ? ok('the server has the key that the Project states')
      : fail(
          'the server has another key than server.key in the Project, so commands refuse it',
          'restore its keys; if it is a new server, run countersign install --new-server',
        ),
  ];
}

/** Checks that the `caBundle` has a valid CA that does not expire soon. */
export function checkCaBundle({ caBundle }: StoredConfiguration, now: Date): Diagnosis {
  const { ok, warn, fail } = diagnosesFor('ca');
  const cas = (caBundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).flatMap(
    parsed,
  );
  const valid = cas.filter(({ validFromDate, validToDate }) => validFromDate <= now && now < validToDate);
  if (valid.length === 0)
    return fail(
      cas.length === 0
        ? 'the caBundle holds no certificate'
        : 'no certificate in the caBundle is valid today',
      PRINT_AGAIN,
    );
  const endMs = Math.max(...valid.map(({ validToDate }) => validToDate.getTime()));
  const day = new Date(endMs).toISOString().slice(0, 10);
  if (endMs - now.getTime() < CA_WARNING_MS)
    return warn(
      `the CA expires on ${day}`,
      'start the server with --register: it then changes the CA without a failed request',
    );
  return ok(
    valid.length === 1
      ? `the CA is valid until ${day}`
      : `the CA is being changed, and the new one is valid until ${day}`,
  );
}

function parsed(pem: string): readonly X509Certificate[] {
  return orUndefined(() => [new X509Certificate(pem)]) ?? [];
}

/**
 * Group, resource and operation that must never reach the webhook: Secrets, and the writes without which a cluster stops working. Rules may
 * name the subresources of pods if match conditions (`SUBRESOURCE_CONDITIONS`) exclude routine status writes and scheduling.
 */
const VITAL = [
  ['coordination.k8s.io', 'leases', 'UPDATE'],
  ['', 'events', 'CREATE'],
  ['', 'nodes', 'CREATE'],
  ['', 'nodes/status', 'UPDATE'],
  ['', 'pods/status', 'UPDATE'],
  ['', 'pods/binding', 'CREATE'],
  ['', 'secrets', 'CREATE'],
] as const;

/** The namespaces that a webhook leaves out by name. Countersign writes them as the first expression of the `namespaceSelector`. */
export const exemptNamespacesOf = (webhook: unknown): readonly string[] =>
  textsAt(listAt(webhook, 'namespaceSelector', 'matchExpressions')[0], 'values');

/**
 * The selectors and match conditions that somebody has added to a webhook, and that could keep requests from it. Countersign's own
 * conditions pass: those that `isOwnCondition` knows, and the one that leaves Argo CD's Applications to a separate webhook.
 */
export function foreignFiltersOf(webhook: unknown): readonly string[] {
  const selector = at(webhook, 'objectSelector');
  const labels = at(selector, 'matchLabels');
  const selects =
    Object.keys(isRecord(labels) ? labels : {}).length + listAt(selector, 'matchExpressions').length > 0;
  const foreign = listAt(webhook, 'matchConditions').filter(
    (one) =>
      !isOwnCondition(textAt(one, 'expression') ?? '', exemptNamespacesOf(webhook)) &&
      !excludesOnlyApplications(textAt(one, 'expression') ?? ''),
  );
  return [
    ...(selects ? ['an objectSelector'] : []),
    ...foreign.map((one) => `the match condition ${JSON.stringify(textAt(one, 'name'))}`),
  ];
}

/**
 * Compares the first entry of the stored `webhooks` with `wanted`, the configuration that this version builds for the policies.
 * - Fails for filters that others added (`bypasses`), `VITAL` requests that are sent (`vital`), and needed resources that are not
 *   (`unsent`).
 * - Warns of missing match conditions (`lacking`), and of kinds that policies name but the cluster lacks.
 */
export function checkWebhookRules(
  stored: StoredConfiguration,
  wanted: WebhookConfiguration,
): readonly Diagnosis[] {
  const { ok, warn, fail } = diagnosesFor('rules');
  const [webhook] = stored.webhooks;
  const hint =
    stored.annotation('claim') === undefined
      ? PRINT_AGAIN
      : 'check that the server has this version and these policies, and read "registration" in its log';
  const unsent = wanted.rules.flatMap(({ groups, resources, operations }) =>
    groups.flatMap((group) =>
      resources
        .filter(
          (resource) => !operations.every((operation) => rulesMatch(webhook, group, resource, operation)),
        )
        // If a resource is reported as not sent, its `/status` is not reported as well.
        .filter(
          (resource) =>
            !resource.endsWith('/status') ||
            rulesMatch(webhook, group, resource.replace('/status', ''), 'UPDATE'),
        )
        .map((resource) => (group === '' ? resource : `${resource}.${group}`)),
    ),
  );
  const expressions = listAt(webhook, 'matchConditions').map((one) => textAt(one, 'expression'));
  const lacking = wanted.conditions.filter(({ expression }) => !expressions.includes(expression));
  const isFiltered = SUBRESOURCE_CONDITIONS.every(({ expression }) => expressions.includes(expression));
  const sentVital = VITAL.filter(([group, resource, operation]) =>
    rulesMatch(webhook, group, resource, operation),
  );
  const vital =
    isFiltered && sentVital.every(([, resource]) => resource.startsWith('pods/')) ? [] : sentVital;
  const bypasses = foreignFiltersOf(webhook);
  const found = [
    bypasses.length > 0 &&
      fail(
        `requests can pass unevaluated because of ${shortList(bypasses)}, which this version does not write`,
        hint,
      ),
    vital.length > 0 &&
      fail(
        `the rules include ${shortList(vital.map(([, resource]) => resource))}, which must never depend on the webhook`,
        PRINT_AGAIN,
      ),
    unsent.length > 0 &&
      fail(`the API server does not send ${shortList(unsent)}, so no rule evaluates them`, hint),
    lacking.length > 0 &&
      warn(
        `${lacking.length} of ${wanted.conditions.length} match conditions are missing or outdated, so some work of Kubernetes stops while the webhook is down`,
        hint,
      ),
    wanted.unknown.length > 0 &&
      warn(
        `the policies or the Project name kinds that this cluster lacks: ${shortList(wanted.unknown)}`,
        'correct the names, or install their CustomResourceDefinitions',
      ),
  ].filter((one) => one !== false);
  return found.length > 0 ? found : [ok('the rules and match conditions are current')];
}
