// SPDX-License-Identifier: Apache-2.0
// The ticket of a change, and the links to its commit, merge request and pipeline. A link that follows from a verified id token is proved.
// Any other link is only the requester's word, and the page says so and shows its host.
import { textAt } from '../../base/json/fields.ts';
import { isLarge } from '../../engine/record/listing.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { LINK_NAMES, type Purpose } from '../../engine/record/purpose.ts';
import { storedInputsOrReason } from '../../reports/explain/stored_inputs.ts';
import { html, type Part } from '../../reports/html/parts/index.ts';
import type { ChangeSubject } from '../approvals/index.ts';
import type { Site } from '../site/index.ts';

type Links = { readonly [Name in keyof NonNullable<Purpose['links']>]?: string | undefined };

const LABELS = { commit: 'Commit', mergeRequest: 'Merge request', pipeline: 'Pipeline' } as const;

/** The paths below a repository, by the first word of the token's subject: GitLab's, then GitHub's. */
const PATHS = {
  project_path: { commit: '-/commit', mergeRequest: '-/merge_requests', pipeline: '-/pipelines' },
  repo: { commit: 'commit', mergeRequest: 'pull', pipeline: 'actions/runs' },
} as const;

/** A record has the repository and the commit of a job. The pipeline and the ref are only in the stored inputs. */
function provedLinks({ place }: Site, decision: DecisionPredicate): Links {
  const [job] = (decision.evidence ?? []).flatMap((one) =>
    'token' in one && one.token.commit !== undefined ? [one] : [],
  );
  const [, word, path = ''] = /^(project_path|repo):([^:]+)/.exec(job?.token.subject ?? '') ?? [];
  if (job === undefined || (word !== 'project_path' && word !== 'repo')) return {};
  const inputs = isLarge(decision.set) ? undefined : storedInputsOrReason(place.state, decision);
  const token =
    typeof inputs === 'object'
      ? inputs.change.oidc?.find((one) => textAt(one, 'digest')?.endsWith(job.digest.sha256))
      : undefined;
  const fact = (name: string): string | undefined => textAt(token, 'norm', name);
  const { issuer, commit } = job.token;
  // GitHub issues tokens from another host than it serves pages from.
  const forge =
    word === 'repo'
      ? `https://${URL.parse(issuer)
          ?.host.replace(/^token\.actions\./, '')
          .replace(/^githubusercontent\.com$/, 'github.com')}`
      : issuer.replace(/\/$/, '');
  const repository = (fact('project') ?? path).split('/').map(encodeURIComponent).join('/');
  const link = (name: keyof Links, id: string | undefined) =>
    id && `${forge}/${repository}/${PATHS[word][name]}/${encodeURIComponent(id)}`;
  return {
    commit: link('commit', commit),
    mergeRequest: link(
      'mergeRequest',
      /^refs\/(?:merge-requests|pull)\/(\d+)\//.exec(fact('ref') ?? '')?.[1],
    ),
    pipeline: link('pipeline', fact('pipelineId') ?? fact('runId')),
  };
}

/** Undefined unless the text is an https address. A user name in it could pose as the host. */
function httpsUrl(text = ''): URL | undefined {
  const url = URL.parse(text);
  return url?.protocol === 'https:' && url.username === '' && url.password === '' ? url : undefined;
}

function linkPart(label: string, url: URL, isProved: boolean): Part {
  const id = /\/(\d{1,15}|[0-9a-f]{40,64})$/.exec(url.pathname)?.[1]?.replace(/^(\w{7})\w{33,}/, '$1');
  return html`<li><a href="${url.href}" rel="noreferrer">${label}${id && ` ${id}`}</a> <small>${isProved ? 'proved' : `stated, on ${url.host}`}</small></li>`;
}

/** The token of a record that does not verify proves nothing. */
export function linksPart(site: Site, { decision, fault }: ChangeSubject): Part {
  const { ticket, links: stated = {} } = decision.change ?? {};
  const proved = fault === undefined ? provedLinks(site, decision) : {};
  const ticketUrl = httpsUrl(ticket);
  const items = [
    ...(ticket === undefined
      ? []
      : [ticketUrl ? linkPart('Ticket', ticketUrl, false) : html`<li>Ticket <b>${ticket}</b></li>`]),
    ...LINK_NAMES.flatMap((name) => {
      const own = httpsUrl(proved[name]);
      const url = own ?? httpsUrl(stated[name]);
      return url === undefined ? [] : [linkPart(LABELS[name], url, own !== undefined)];
    }),
  ];
  return items.length === 0 ? undefined : html`<ul class="review-links">${items}</ul>`;
}
