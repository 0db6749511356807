// SPDX-License-Identifier: Apache-2.0
// Validates the summary and the history that `countersign status` receives from a server. Unknown fields are accepted, because the server may be newer.
import { at, isRecord } from '../../base/json/fields.ts';
import type { History } from './history.ts';
import type { OverviewWithOrganisation } from './summary.ts';

type Shape = (value: unknown) => boolean;

const text: Shape = (value) => typeof value === 'string';
const time: Shape = (value) => typeof value === 'string' && !Number.isNaN(Date.parse(value));
const count: Shape = (value) => Number.isSafeInteger(value);
const oneOf =
  (...words: readonly unknown[]): Shape =>
  (value) =>
    words.includes(value);
const optional =
  (shape: Shape): Shape =>
  (value) =>
    value === undefined || shape(value);
const list =
  (shape: Shape): Shape =>
  (value) =>
    Array.isArray(value) && value.every(shape);
const object =
  (fields: Readonly<Record<string, Shape>>): Shape =>
  (value) =>
    isRecord(value) && Object.entries(fields).every(([name, shape]) => shape(at(value, name)));

const texts = list(text);
const change = {
  set: text,
  name: text,
  stage: text,
  project: optional(text),
  group: optional(text),
  team: optional(text),
};
const state = oneOf('good', 'warning', 'failing', 'unknown');

const stalled = optional(list(object({ ...change, since: time, note: text })));

const roles = list(object({ role: text, missing: count, people: texts }));

const changes = object({
  blocked: stalled,
  unapplied: stalled,
  running: list(object(change)),
  lastApproved: optional(
    object({
      ...change,
      time,
      approvers: list(object({ person: text, how: oneOf('key', 'login', 'forge') })),
    }),
  ),
  waiting: list(
    object({
      ...change,
      since: time,
      needs: roles,
      waitsFor: optional(texts),
      notBefore: optional(time),
      lifters: optional(roles),
    }),
  ),
});

const exception = object({
  ...{
    kind: oneOf('waiver', 'exemption', 'break-glass'),
    environments: texts,
    rules: texts,
    covers: text,
    reason: text,
  },
  ...{
    ticket: optional(text),
    since: optional(time),
    until: time,
    renewals: count,
    signers: texts,
    href: optional(text),
  },
  owners: object({ project: texts, team: texts, group: texts }),
});

const owners = list(
  object({
    ...{
      name: optional(text),
      decisions: count,
      denied: count,
      trend: list(count),
      waiting: count,
      exceptions: count,
    },
    rule: optional(object({ id: text, denied: count })),
  }),
);

const compared = oneOf('same', 'differs', 'unknown');
const cluster = object({ name: optional(text), uid: optional(text) });
const drifted = object({
  ...{ id: text, kind: oneOf('changed', 'missing', 'unapproved'), since: time, paths: texts },
  ...{ manager: optional(text), set: optional(text), by: optional(object({ user: text, under: text })) },
});
const clusterDrift = object({
  ...{
    cluster,
    state: compared,
    text,
    unknown: optional(text),
    comparedAt: optional(time),
    asOf: optional(time),
    count,
    objects: list(drifted),
  },
  unreadable: list(object({ group: text, resource: text, namespace: optional(text), why: text })),
});
const gaps = list(object({ from: time, to: optional(time), text, result: compared, afterwards: text }));

const freeze = object({ reason: text, start: time, end: optional(time) });
const freezes = object({ current: list(freeze), until: optional(time), next: optional(freeze) });

const version = { name: text, set: text };
const soak = oneOf(
  'finished',
  'running',
  'missing',
  'interrupted',
  'replaced',
  'revoked',
  'unknown',
  'no-digest',
);
const step = object({
  ...{ environment: text, cluster: optional(text), runs: optional(object(version)) },
  next: optional(object({ ...version, soak, environment: optional(text), soakedAt: optional(time) })),
});

const summary = object({
  time,
  headline: text,
  attention: list(object({ state: oneOf('failing', 'unknown', 'warning', 'waiting'), text, href: text })),
  incomplete: texts,
  hasDecisions: oneOf(true, false),
  environments: list(
    object({
      name: text,
      denied: count,
      changes: optional(changes),
      freezes: optional(freezes),
      drift: optional(
        object({ state: compared, text, clusters: optional(list(clusterDrift)), gaps: optional(gaps) }),
      ),
    }),
  ),
  ways: optional(list(object({ team: optional(text), application: text, steps: list(step) }))),
  trend: object({
    unit: oneOf('day', 'week'),
    finding: text,
    text,
    periods: list(object({ from: time, to: time, decisions: count, denied: count, waived: count })),
  }),
  exceptions: list(exception),
  health: object({ state, checks: list(object({ part: text, state, text, next: optional(text) })) }),
  organisation: object({
    ...{ from: time, to: time, projects: owners, teams: owners, groups: owners },
    rules: list(object({ id: text, denied: count, waived: count, projects: count })),
  }),
});

const setInForce = object({
  ...{ set: text, since: time, how: oneOf('applied', 'rolled-back', 'adopted', 'reinstated') },
  status: oneOf('started', 'admitted', 'partial', 'extra', 'complete', 'ready'),
  ...{
    completeAt: optional(time),
    readyAt: optional(time),
    application: optional(text),
    revision: optional(text),
  },
  ...{ images: optional(texts), objects: optional(count) },
  records: list(
    object({
      digest: text,
      id: optional(text),
      time: optional(time),
      revoked: optional(text),
      approvers: optional(list(object({ person: text, role: text }))),
    }),
  ),
});

const history = object({
  at: time,
  incomplete: texts,
  environments: list(
    object({
      name: text,
      unknown: optional(text),
      clusters: list(object({ cluster, sets: list(setInForce), drift: clusterDrift })),
      gaps,
    }),
  ),
});

/** Whether a parsed response has the fields and types of history.ts. */
export const isHistory = (value: unknown): value is History => history(value);

/** Whether a parsed response has the summary's fields and types. The validators above mirror the interfaces in summary.ts. */
export const isSummary = (value: unknown): value is OverviewWithOrganisation => summary(value);
