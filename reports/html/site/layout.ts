// SPDX-License-Identifier: Apache-2.0
// The HTML document around every page of the web UI: head, navigation, account and footer.
import { html, type Part } from '../html.ts';
import { LOGO } from '../marks.ts';
import { type Link, tabsPart } from '../parts/text.ts';
import { timePart } from '../parts/time.ts';

/** A page's content, and everything that the layout shows around it. */
export interface SitePage {
  readonly title: string;
  /** Empty for a visitor who has not logged in. */
  readonly navigation: readonly Link[];
  /** The visitor's name, and the form to log out. */
  readonly account: Part;
  /** The address and the text of the search field. Absent for a visitor who has not logged in. */
  readonly search?: { readonly address: string; readonly text: string | undefined } | undefined;
  /** A warning above the content, such as "still reading the ledger". */
  readonly notice?: Part;
  readonly main: Part;
  readonly now: Date;
  readonly addresses: {
    readonly home: string;
    readonly style: string;
    readonly script: string;
    readonly icon: string;
    /** The stream of events that makes the page load its content again. Absent: the page is not live. */
    readonly events?: string;
  };
}

/** A whole page. It loads one style sheet and one script from its server, and works without the script. */
export const sitePage = ({
  title,
  navigation,
  account,
  search,
  notice,
  main,
  now,
  addresses,
}: SitePage): string =>
  html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title} · Countersign</title>
<link rel="icon" type="image/svg+xml" href="${addresses.icon}">
<link rel="stylesheet" href="${addresses.style}">
<script defer src="${addresses.script}"></script>
</head>
<body${addresses.events === undefined ? undefined : html` data-events="${addresses.events}"`}>
<header class="top"><a class="skip" href="#content">Skip to the content</a><a class="brand" href="${addresses.home}">${LOGO}Countersign</a>${navigation.length === 0 ? undefined : tabsPart('Pages', navigation)}${search && html`<form class="search" role="search" action="${search.address}"><input type="search" name="q" value="${search.text}" placeholder="Search" aria-label="Search applications, images, people and ids"></form>`}<div class="account">${account}</div></header>
<main id="content" tabindex="-1">${notice === undefined ? undefined : html`<p class="notice">${notice}</p>`}${main}</main>
<footer><span id="as-of">As of ${timePart(now)}.</span> <span id="live" role="status"></span></footer>
</body>
</html>
`.text;
