// SPDX-License-Identifier: Apache-2.0
// The contracts between the parts of the site: visitors, routes, addresses, and the shared views of ledger and statements.
export type { SiteAddress } from './address.ts';
export { ADDRESSES, type DecisionsQuery, withQuery } from './addresses.ts';
export type { Change, ChangeDetail, Changes, ClusterTimeline, Stage, Step } from './changes.ts';
export { notFound, UI_STATUS, UiError, type UiErrorCode } from './error.ts';
export type { HealthCheck, PublishedSet, ServerLink } from './link.ts';
export type { ApprovalState, GivenApproval, People, RoleState } from './people.ts';
export { choiceIn, numberIn, refuseUnknown, textIn, timeIn } from './query.ts';
export type {
  Counted,
  CountFilter,
  CountKey,
  IndexedRecord,
  RecordFilter,
  RecordIndex,
  RecordPage,
} from './records.ts';
export { NO_OWNER } from './records.ts';
export type { PageName, Reply, Route, Section, SignReply, StreamEvent, Visit } from './route.ts';
export type { Site, Sources, Updates } from './site.ts';
export { openUpdates } from './updates.ts';
export { mayRead, narrowed, type Scope, sees, type Visitor } from './visitor.ts';
