// SPDX-License-Identifier: Apache-2.0
// The pages of the web UI for people without a session or a role. They reveal nothing about the Project's environments or people.
import { type Html, headline, html, type Part, postForm, section } from '../../reports/html/parts/index.ts';
import { ADDRESSES, UI_STATUS, UiError, type UiErrorCode, withQuery } from '../site/index.ts';
import type { SendableReply } from './exchange.ts';
import { ACCESS_PATHS, returnPath } from './paths.ts';
import type { LoginIdentity } from './sessions.ts';

/** A refusal with a page of its own. Under `/v1`, only message and hint are sent. */
export class PageRefusal extends UiError {
  readonly page: Extract<SendableReply, { readonly kind: 'page' }>;

  constructor(
    code: UiErrorCode,
    { message, hint }: { message: string; hint: string },
    title: string,
    main: Part,
  ) {
    super(code, message, hint);
    this.page = { kind: 'page', title, main, status: UI_STATUS[code] };
  }
}

/** The ways to log in that a request may use. */
export interface LoginMethods {
  readonly hasLogin: boolean;
  /**
   * The one-time address is a link that `serve` prints, for viewing from this machine without a login. `printed`: the server can print
   * another. `first`: only the one from the start exists. `none`: this request may not use it.
   */
  readonly oneTime: 'printed' | 'first' | 'none';
}

/** A link and not a form, because `form-action` would stop the redirect to the provider. */
export const loginButton = (next?: string): Html =>
  html`<div><p class="buttons"><a class="button primary" href="${withQuery(ACCESS_PATHS.login, { next: next && returnPath(next) })}">Log in</a><a class="button" href="${withQuery(ACCESS_PATHS.login, { next: next && returnPath(next), other: 'account' })}">Use another account</a></p></div>`;

function oneTimePart({ oneTime }: LoginMethods): Part {
  if (oneTime === 'none') return undefined;
  return section(
    'View from this machine',
    'The one-time address shows every environment, but it cannot approve.',
    html`<div class="stack"><p>Open the address that <code>countersign serve</code> printed after <code>open once</code>, or <code>countersign install --local</code> after <code>web UI</code>. It works once, within an hour.</p>${
      oneTime === 'printed'
        ? html`<form method="post" action="${ACCESS_PATHS.oneTime}"><button>Print a new address in the terminal</button></form><p>After <code>countersign install</code>, the new address is in the server's log.</p>`
        : html`<p>Start <code>countersign serve</code> again for a new address.</p>`
    }</div>`,
  );
}

/** The refusal without a session. `next` is the page to show after the login (`''`: the overview), and `why` replaces the usual text. */
export function loginRequired(
  methods: LoginMethods,
  next: string,
  why?: { title: string; lead: string },
): PageRefusal {
  const { hasLogin, oneTime } = methods;
  const without =
    oneTime === 'none'
      ? 'This server has no login, and the one-time address does not work through a proxy. Set login in the Project.'
      : 'This server has no login provider. To let other people in, set login in the Project.';
  const { title, lead } = why ?? {
    title: hasLogin ? 'Log in to continue' : 'Open the printed address',
    lead: hasLogin ? "Use your organisation's account to see deployments and to approve them." : without,
  };
  return new PageRefusal(
    'UI_LOGIN',
    {
      message: 'a login or an id token is required',
      hint: 'send the id token of a job as "Authorization: Bearer TOKEN", or log in at /ui',
    },
    title,
    [headline({ title, lead, below: hasLogin ? loginButton(next) : undefined }), oneTimePart(methods)],
  );
}

/** The refusal of a login that the Project gives no role. It shows the lines to add. */
export function roleRequired(
  identity: LoginIdentity,
  person: string | undefined,
  formToken: string,
): PageRefusal {
  const name = person ?? 'your-name';
  const people = `people:
  - name: ${name}
    identities:
      - issuer: ${JSON.stringify(identity.issuer)}
        subject: ${JSON.stringify(identity.subject)}
`;
  const viewers = `ui:
  viewers:
    - from: [${name}]
      environments: [ENVIRONMENT]`;
  const why =
    person === undefined
      ? 'the Project lists no person with this login'
      : `the Project gives ${person} no role`;
  const title = 'You have no access yet';
  const logOut = postForm(ACCESS_PATHS.logout, formToken, html`<button>Log out</button>`);
  return new PageRefusal('UI_FORBIDDEN', { message: why, hint: 'open /ui to see the lines to add' }, title, [
    headline({ title, lead: `Your login worked, but ${why}.`, below: logOut }),
    section(
      'Ask for these lines',
      html`Send them to the people who maintain <code>countersign.yaml</code>.`,
      html`<div class="stack"><pre class="command"><code>${person === undefined ? people : undefined}${viewers}</code></pre><p>Load this page again after the server has read the change, which takes a restart or <code>--refresh</code>. Approvers need no entry under <code>ui</code>.</p></div>`,
    ),
  ]);
}

/** The response to a form that signs. A `Refresh` header forwards to the provider, so the CSP can keep `form-action 'self'`. */
export const leavingPage = (address: string): SendableReply => ({
  kind: 'page',
  title: 'Sign with your login',
  main: headline({
    title: 'Sign with your login',
    lead: 'Your provider now confirms who you are. Nothing is signed until you are back here.',
    below: html`<div><p class="buttons"><a class="button primary" href="${address}">Continue to your provider</a><a class="button" href="${ADDRESSES.approvals()}">Cancel</a></p></div>`,
  }),
});
