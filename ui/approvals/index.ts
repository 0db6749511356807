// SPDX-License-Identifier: Apache-2.0
// The section of the web UI in which people approve, reject and waive, and `GET /v1/approvals`.
// - entries.ts lists open requests and signed answers, for pages/list.ts and api.ts. subjects.ts finds the subject of a URL.
// - pages/ shows waivers and statements, each with its form. pages/answer.ts has the forms on the page of a change.
// - sign/ turns a form into a statement (plans.ts), shows its bytes, and verifies and stores the signed file (flow.ts).
import type { Route, Section, Site } from '../site/index.ts';
import { approvalsApi } from './api.ts';
import { approvalsPage } from './pages/list.ts';
import { statementFile, statementPage } from './pages/statement.ts';
import { APPROVALS_STYLE } from './pages/style.ts';
import { waivePage } from './pages/waive.ts';
import { waiverPage } from './pages/waiver.ts';
import { openSigningFlow } from './sign/flow.ts';
import { changePlan, requestPlan, revocationPlan, waiverPlan } from './sign/plans.ts';

export { type ApprovalEntry, answersIn, newestFirst, withChangeDetails } from './entries.ts';
export { answerSection } from './pages/answer.ts';
export { answersTable, incompleteNotices, wordsPart } from './pages/parts.ts';
export { type ChangeSubject, changeAt } from './subjects.ts';

/** The forms on the page of a change post to its address. The second address is that of earlier releases. */
const CHANGES = ['/ui/changes/:environment/:set', '/ui/approvals/:environment/changes/:set'];
const WAIVER = '/ui/approvals/:environment/waivers/:id';
const WAIVE = '/ui/approvals/:environment/waive';
const STATEMENT = '/ui/approvals/:environment/statements/:id/:person';

export function approvalsSection(site: Site): Section {
  const { answer, receipts } = openSigningFlow(site);
  return {
    style: APPROVALS_STYLE,
    routes: [
      { method: 'GET', path: '/ui/approvals', handle: (visit) => approvalsPage(site, visit) },
      ...CHANGES.map(
        (path): Route => ({ method: 'POST', path, handle: (visit) => answer(visit, changePlan) }),
      ),
      { method: 'GET', path: WAIVER, handle: (visit) => waiverPage(site, visit) },
      { method: 'POST', path: WAIVER, handle: (visit) => answer(visit, waiverPlan) },
      { method: 'GET', path: WAIVE, handle: (visit) => waivePage(site, visit) },
      { method: 'POST', path: WAIVE, handle: (visit) => answer(visit, requestPlan) },
      { method: 'GET', path: STATEMENT, handle: (visit) => statementPage(site, visit, receipts) },
      { method: 'POST', path: STATEMENT, handle: (visit) => answer(visit, revocationPlan) },
      { method: 'GET', path: `${STATEMENT}/file`, handle: (visit) => statementFile(site, visit, receipts) },
      { method: 'GET', path: '/v1/approvals', handle: (visit) => approvalsApi(site, visit) },
    ],
  };
}
