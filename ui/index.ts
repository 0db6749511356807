// SPDX-License-Identifier: Apache-2.0
// The pages of a server, and the `/v1` routes behind them. They run in a thread of their own, on a port of their own.
// - `site/` has the contracts, `open.ts` opens the views that all pages share, and `sections.ts` lists the subjects.
// - `server/` holds the thread and speaks HTTP. `access/` decides who a visitor is.
export { CALLBACK_PATH, hasLogin } from './access/index.ts';
export { type Exposure, exposureOf, type PortSettings } from './server/exposure.ts';
export { type RunningUi, startUi, type UiSettings } from './server/start.ts';
export { readSummary } from './status.ts';
