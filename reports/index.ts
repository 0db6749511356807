// SPDX-License-Identifier: Apache-2.0
// Reads records and makes reports, for the commands and for the pages. Nothing here knows flags, a terminal or HTTP.
// ledger/ reads and verifies records, rules/ finds the rules that they name, controls/ decides the status of each control, and packs/
// makes the files of samples and evidence packs. Callers import the file that they need, so that a command loads only that file.
export {};
