// SPDX-License-Identifier: Apache-2.0
// The interfaces that the parts of the web UI share. Each section receives a `Site`, which is everything that it can read (site.ts).
// - route.ts: a route turns a request (`Visit`) into a `Reply`, or throws a `UiError` (error.ts). addresses.ts builds the URLs of pages.
// - query.ts: `textIn`, `numberIn` and the like each read one query parameter. `refuseUnknown` refuses parameters that a route lacks.
// - visitor.ts: a `Scope` is the environments that a visitor may see. `sees` and `mayRead` test access, and `narrowed` picks one.
// - records.ts describes the index of the ledger, people.ts the signed statements, and changes.ts a set of objects on its way to a cluster.
// - link.ts has the calls to the server's main thread. updates.ts tells caches and open pages that data has changed.
export { ADDRESSES, type DecisionsQuery, type SiteAddress, withQuery } from './addresses.ts';
export type { Change, ChangeDetail, ChangeStep, Changes, Stage } from './changes.ts';
export { notFound, UI_STATUS, UiError, type UiErrorCode } from './error.ts';
export type { HealthCheck, PublishedSet, RequestContent, ServerLink } from './link.ts';
export type { CheckMilestone, Milestone, SignedMilestones, StartMilestone } from './milestones.ts';
export type { ApprovalState, GivenApproval, People, RoleState } from './people.ts';
export { choiceIn, digestIn, numberIn, refuseUnknown, textIn, timeIn } from './query.ts';
export type {
  CountFilter,
  CountKey,
  DecisionCount,
  IndexedRecord,
  RecordFilter,
  RecordIndex,
} from './records.ts';
export { NO_OWNER } from './records.ts';
export type { PageName, Reply, Route, Section, SignReply, StreamEvent, Visit } from './route.ts';
export type { Site, Sources, Updates } from './site.ts';
export { openUpdates } from './updates.ts';
export { isNamedIn, mayRead, narrowed, type Scope, sees, type Visitor } from './visitor.ts';
