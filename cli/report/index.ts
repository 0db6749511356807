// SPDX-License-Identifier: Apache-2.0
// The reports for auditors. sample.ts draws a sample of changes, evidence.ts packs the evidence for a framework, vsa.ts signs the
// summary of an allowed change, and verify.ts checks a sample or a pack. controls/ decides the status of each control.
// cli/verbs.ts loads the file of one verb at a time.
export {};
