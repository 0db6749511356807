// SPDX-License-Identifier: Apache-2.0
// Keeps the webhook registered in its cluster (`serve --register`): its ValidatingWebhookConfiguration, certificate and shared keys.
// - registration.ts puts the parts together. loop.ts runs pass.ts whenever something changes, and stopwatch.ts times its waits.
// - configuration/ builds the desired configuration, from the inputs that scope_tracker.ts and namespace_lists.ts collect.
// - reconciler.ts writes that configuration through stored.ts, and claim.ts decides which replica may do so.
// - printing.ts prints the configuration instead, for `--print-manifest`.
// - tls/ issues and renews the certificate, and rotates the CA.
// - secret.ts reads and writes the Secret that replicas share, and keys.ts shares the signing keys through it.
// - gaps/ records the periods in which the configuration was missing or altered.
// `parseKindFlag` reads a value of `--judge-kind`. `hostOfUrl` gives the host at which the API server reaches the webhook.
// `install` creates the CA of a new server with `newCa` or `ensureCertificate`.
export { parseKindFlag } from './configuration/kinds.ts';
export type { ConfigurationSettings } from './configuration/model.ts';
export { hostOfUrl } from './configuration/target.ts';
export { printedConfiguration } from './printing.ts';
export { openRegistration, type RegistrationSettings } from './registration.ts';
export { ensureCertificate } from './tls/certificate.ts';
export { newCa, pemOf } from './tls/identity.ts';
