// SPDX-License-Identifier: Apache-2.0
// Approved delivery: in a protected environment (`require: [record]`), the webhook admits only objects that a signed record approves.
// This folder has the decisions as functions. webhook/delivery/ supplies them with requests, change bundles and the ledger.
//
// The way of a change:
// 1. A pipeline checks a set of objects and publishes a change bundle: the signed record, the objects, and people's approvals.
// 2. bundle/ verifies the change bundle. The result is an approved set, and catalogue.ts indexes these sets by object.
// 3. A deliverer (Flux, Argo CD, Helm or kubectl) applies the objects, one admission request each. actor/ identifies the sender, and
//    lets the writes of controllers and declared operators pass without a record.
// 4. check.ts passes every other request to write.ts, delete.ts, scale.ts or helm.ts. These find the sets that list the object.
//    compare/ decides whether the object is the approved one, through comparing.ts and widening.ts.
//    reach.ts says which kinds admission can protect.
// 5. The first object that is read back brings its set into force. timeline/ tracks the sets in force, so that an older set cannot return
//    without a declared rollback. It also reports when a set has been applied completely.
//
// The other files:
// - drift/ compares the objects that the cluster stores with the sets in force.
// - gitops/ checks a sync of Argo CD and the promotion of a Rollout before they start, with the sets from live.ts.
// - namespace.ts allows `helm --create-namespace`. immutable.ts allows a deletion that changes an immutable field, with stored.ts.
// - freeze.ts says which requests a freeze stops where no set approves them, and guarded.ts where the webhook must see every change.
// - on_call/ lets the people on call scale, pause and debug without a record.
// - situation.ts and verdict.ts have the input and the result of the check. outcome.ts has the form that the evaluator gets.
// - scopes.ts gives objects the ids that they have in the cluster.
// - reader.ts recognises the RoleBinding with which the webhook reads a protected namespace.
// - findings.ts words the findings, ids.ts classifies objects, and enrolment.ts limits records to the listed clusters.
export {};
