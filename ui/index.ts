// SPDX-License-Identifier: Apache-2.0
// The web UI of `countersign serve`, and its `/v1` API. Both run in their own thread and on their own port, apart from the webhook.
// - site/ has the shared interfaces. open.ts opens the data that all pages read, and sections.ts lists the sections.
// - server/ runs the thread and handles HTTP. access/ authenticates visitors.
// - records/ indexes the ledger. people/, changes/, cluster/, diff/ and health/ compute data for the pages, and jobs/ runs long work.
// - overview/, deployments/, review/, search/, decisions/, approvals/, compliance/, policies/, ledger/ and live/ are the sections.
// - notify/ sends notifications. `startNotifications` starts the thread for them alone, without a port.
// `startUi` starts the web UI. `exposureOf` refuses settings that would expose it unsafely. The `read…` functions serve commands.
// `hasLogin` says whether people can log in, and `CALLBACK_PATH` is the redirect path to register at their provider.
export { CALLBACK_PATH, hasLogin } from './access/index.ts';
export { type Exposure, exposureOf } from './server/exposure.ts';
export { type RunningUi, startNotifications, startUi, type UiSettings } from './server/start.ts';
export { type LocalSources, readDrift, readHistory, readSummary } from './status.ts';
