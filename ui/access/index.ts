// SPDX-License-Identifier: Apache-2.0
// Decides who a request comes from and what that visitor may see. A person logs in at the provider (login.ts) or by the one-time address
// (one_time.ts) and gets a sealed cookie (sessions.ts); a job sends an id token (jobs.ts). roles.ts derives the roles from the current
// Project at each request. signing.ts has the provider sign a statement. guards.ts and forms.ts refuse forged and oversized requests.
export { type Access, type AccessSettings, openAccess } from './access.ts';
export type { Answer, Exchange } from './exchange.ts';
export { readForm } from './forms.ts';
export { hasToken } from './gate.ts';
export { checkFormToken, checkHost, checkOrigin, securityHeaders } from './guards.ts';
export { isOpenToJob } from './jobs.ts';
export { loginButton, PageRefusal } from './pages.ts';
export { ACCESS_PATHS, CALLBACK_PATH } from './paths.ts';
export { hasLogin } from './provider.ts';
