// SPDX-License-Identifier: Apache-2.0
// Sends the messages that `notify` of the Project asks for. It runs in the web UI's thread, which has the stages and the overview, so no
// admission ever waits for it. A server without a web UI starts that thread without a port.
// - notifier.ts runs everything. receivers.ts finds the receivers, and status.ts reports their state.
// - outbox.ts stores the progress.ts of each receiver, and lease.ts lets one replica work on it.
// - follow/ turns records (records.ts), open changes (current.ts) and the overview (standing.ts) into a queue of message.ts.
// - send/ empties that queue: address.ts reads the variables, formats.ts writes the bodies, and http.ts and mail.ts send them.
export { openNotifier } from './notifier.ts';
