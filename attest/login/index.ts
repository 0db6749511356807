// SPDX-License-Identifier: Apache-2.0
// Signs with the organisation's login instead of a key (the idea of OpenPubkey). flow.ts gets an id token whose nonce is the digest of the
// statement. evidence.ts stores both together and verifies them, even years later, with stored keys or with the key that a server vouches
// for (voucher.ts). Only provider.ts uses the network, and it asks only the addresses that the Project allows.
// A person logs in on this machine (`logInByBrowser`), on another (`logInByDevice`), or through a server (`beginLogin`, `finishLogin`).
export { isLogin, loginEvidence, MAX_LOGIN_CHARACTERS, nonceOf, verifyLogin } from './evidence.ts';
export {
  beginLogin,
  type CodeRequest,
  finishLogin,
  logInByBrowser,
  logInByDevice,
  type RedirectParameters,
  readRedirect,
} from './flow.ts';
export { discoverKeys, fetchKeys, findProvider, type Provider } from './provider.ts';
export { signVoucher } from './voucher.ts';
