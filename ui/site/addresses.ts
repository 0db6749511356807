// SPDX-License-Identifier: Apache-2.0
// Builds the URLs by which the pages of the web UI link to each other. Foreign text is encoded, so a name with a slash stays one segment.

/** The address of the web UI, as browsers see it. */
export interface SiteAddress {
  /** The origin, without a slash at its end. */
  readonly url: string;
  /** Whether the web UI is reachable from this machine only. Only then does it offer the one-time address. */
  readonly isLocal: boolean;
}

type Query = Readonly<Record<string, string | number | undefined>>;

const encoded = (text: string): string => encodeURIComponent(text.toWellFormed());

/** Adds a query to a path. Undefined and empty values are left out. */
export function withQuery(path: string, query: Query = {}): string {
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    value === undefined || value === '' ? [] : [`${name}=${encoded(String(value))}`],
  );
  return pairs.length === 0 ? path : `${path}?${pairs.join('&')}`;
}

/** The filters of the list of decisions. `from` and `to` are RFC 3339 or dates; `audits=no` leaves out background scans. */
export type DecisionsQuery = Partial<
  Record<
    | 'environment'
    | 'verdict'
    | 'phase'
    | 'rule'
    | 'project'
    | 'team'
    | 'group'
    | 'requester'
    | 'set'
    | 'audits'
    | 'from'
    | 'to'
    | 'before',
    string | number | undefined
  >
>;

export const ADDRESSES = {
  overview: (query?: Query) => withQuery('/ui', query),
  organisation: (query?: Query) => withQuery('/ui/organisation', query),
  exceptions: (query?: Query) => withQuery('/ui/exceptions', query),
  figures: (query?: Query) => withQuery('/ui/figures', query),
  deployments: (environment?: string) =>
    environment === undefined ? '/ui/deployments' : `/ui/deployments/${encoded(environment)}`,
  /** The page of a change. `id` is the digest of its set, or at least its first 12 digits. */
  change: (environment: string, id: string) => `/ui/changes/${encoded(environment)}/${encoded(id)}`,
  search: (text?: string) => withQuery('/ui/search', { q: text }),
  drift: (environment: string) => `/ui/deployments/${encoded(environment)}/drift`,
  /** The page of a statement about drift or a comparison, by its entry in the ledger. */
  webhookStatement: (environment: string, entry: number) =>
    `/ui/deployments/${encoded(environment)}/statements/${entry}`,
  workloads: (environment: string) => `/ui/deployments/${encoded(environment)}/workloads`,
  /** @param id `<group>/<Kind>/<namespace>/<name>` */
  workload: (environment: string, id: string) =>
    `/ui/deployments/${encoded(environment)}/workloads/${id.split('/').slice(1).map(encoded).join('/')}`,
  log: (environment: string, namespace: string, pod: string) =>
    `/ui/deployments/${encoded(environment)}/logs/${encoded(namespace)}/${encoded(pod)}`,
  decisions: (query?: DecisionsQuery) => withQuery('/ui/decisions', query),
  decision: (id: string) => `/ui/decisions/${encoded(id)}`,
  approvals: () => '/ui/approvals',
  /** The page of a waiver, on which it is also approved. */
  waiver: (environment: string, id: string) => `/ui/approvals/${encoded(environment)}/waivers/${encoded(id)}`,
  /** The page of a signed statement. Two people can sign the same words, so the address names the signer. */
  statement: (environment: string, id: string, person: string) =>
    `/ui/approvals/${encoded(environment)}/statements/${encoded(id)}/${encoded(person)}`,
  /** The form to ask for a waiver of one finding. */
  newWaiver: (
    environment: string,
    finding: { readonly rule: string; readonly object: string; readonly decision: string },
  ) => withQuery(`/ui/approvals/${encoded(environment)}/waive`, finding),
  compliance: () => '/ui/compliance',
  policies: () => '/ui/policies',
  rule: (id: string) => `/ui/policies/rules/${encoded(id)}`,
} as const;
