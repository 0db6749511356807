// SPDX-License-Identifier: Apache-2.0
// The interface between the HTTP server of the web UI and its sections. A route turns a visit into a reply. Both are plain values: only
// ui/server handles HTTP.
import type { Part, Table } from '../../reports/html/parts/index.ts';
import type { Visitor } from './visitor.ts';

/** One authenticated request. For a POST, the CSRF token has been checked. */
export interface Visit {
  readonly visitor: Visitor;
  /** The decoded values of `:name` in the path. */
  readonly params: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  /** The fields of a POST. A file that was uploaded is a field with its text. */
  readonly form: URLSearchParams;
  /** Whether the request asks for CSV, by `?format=csv` or by its Accept header. */
  readonly wantsCsv: boolean;
  /** Aborts when the visitor leaves or the server stops. */
  readonly signal: AbortSignal;
}

/** The entries of the navigation. */
export type PageName = 'overview' | 'deployments' | 'decisions' | 'approvals' | 'compliance' | 'policies';

export interface StreamEvent {
  readonly event: string;
  readonly data: string;
}

/** The result of a route. To refuse, a route throws a `UiError`. */
export type Reply =
  | {
      readonly kind: 'page';
      readonly title: string;
      readonly current?: PageName;
      readonly main: Part;
      /** The text in the search field. */
      readonly search?: string;
      /** Whether the page loads its content again when records or statements change. */
      readonly isLive?: boolean;
      /** Loads the page again after this many seconds, also without a script. For work that is still running. */
      readonly refreshSeconds?: number;
      readonly status?: number;
    }
  | { readonly kind: 'json'; readonly value: object; readonly status?: number }
  /** `next` is the address of the next page of a list. It is sent as a Link header. */
  | { readonly kind: 'csv'; readonly name: string; readonly table: Table; readonly next?: string }
  | { readonly kind: 'file'; readonly name: string; readonly type: string; readonly bytes: Uint8Array }
  | { readonly kind: 'redirect'; readonly to: string }
  | { readonly kind: 'events'; readonly events: AsyncIterable<StreamEvent> }
  | SignReply;

/** Sends the visitor to the login provider to sign a statement. `signed` makes the reply when they return. */
export interface SignReply {
  readonly kind: 'sign';
  readonly statement: Uint8Array;
  /**
   * @param file the signed file as `--login` writes it, by the same person who began
   * @param isKeyNew whether the provider's key has just been added to this server's copy of the Project
   */
  signed(file: string, visitor: Visitor, isKeyNew?: boolean): Promise<Reply>;
}

export interface Route {
  readonly method: 'GET' | 'POST';
  /** Begins with `/ui` or `/v1`. `:name` stands for one segment. */
  readonly path: string;
  handle(visit: Visit): Promise<Reply>;
}

/** The routes about one subject, such as approvals. */
export interface Section {
  readonly routes: readonly Route[];
  /** The CSS that its pages add to the style sheet. */
  readonly style?: string;
  close?(): Promise<void>;
}
