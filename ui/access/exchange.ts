// SPDX-License-Identifier: Apache-2.0
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Reply, Route, SignReply, Visitor } from '../site/index.ts';

/** A request, and the response on which cookies and headers are set. */
export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly query: URLSearchParams;
  /** Set as soon as the visitor is known, so that a later refusal is shown with their navigation. */
  visitor?: Visitor;
}

/** A reply that can be sent as it is. */
export type Answer = Exclude<Reply, SignReply>;

/** An address that needs no role, such as the login. */
export interface Door extends Pick<Route, 'method' | 'path'> {
  open(exchange: Exchange): Promise<Answer>;
}
