// SPDX-License-Identifier: Apache-2.0
// Identifies the actor: the sender of an admission request.
// - user.ts reads `userInfo`, and request.ts has the types of a request.
// - actor.ts classifies the sender for rules, with gitlab.ts, tools.ts and the Project's entries (declared.ts).
// - recorded.ts shortens the actor for a record.
// - derive/ decides whether a write of a controller or an operator follows from objects that are already in the cluster.
// A deliverer is a user who is expected to apply objects; `deliverersOf` finds a sender's entries. `kindName` writes `apps/Deployment`.
export { type Actor, actorOf } from './actor.ts';
export { type DeclaredActors, declaredActorsOf, deliverersOf, kindName, onCallOf } from './declared.ts';
export { type RecordedActor, recordedActor } from './recorded.ts';
export type { AdmittedObject, UserInfo, WriteRequest } from './request.ts';
export { userInfoOf } from './user.ts';
