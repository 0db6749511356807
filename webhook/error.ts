// SPDX-License-Identifier: Apache-2.0
// The error class of the webhook, its codes, and the HTTP status of each refused request.
import { CodedError } from '../base/error.ts';

/** Errors that refuse a request before anything is evaluated, with the HTTP status of each. The response is a plain JSON error. */
export const REQUEST_STATUS = {
  REQUEST_METHOD: 405,
  REQUEST_CONTENT_TYPE: 415,
  REQUEST_ENCODING: 415,
  REQUEST_TOO_LARGE: 413,
  REQUEST_TIMEOUT: 408,
  REQUEST_HEADERS: 431,
  REQUEST_EMPTY: 400,
  REQUEST_SYNTAX: 400,
  REQUEST_DUPLICATE_KEY: 400,
  REQUEST_SHAPE: 400,
  SERVER_MEMORY: 503,
  CALLER_REFUSED: 401,
  REQUEST_ENVIRONMENT: 404,
  REQUEST_SET: 409,
  CHANGE_UNKNOWN: 404,
  CHANGE_REFUSED: 409,
  SERVER_BUSY: 503,
} as const;

export type RequestErrorCode = keyof typeof REQUEST_STATUS;

/** The HTTP status of each error on the other paths, such as `/metrics`. */
export const PAGE_STATUS = {
  REQUEST_FORBIDDEN: 403,
  REQUEST_PATH: 404,
} as const;

export type PageErrorCode = keyof typeof PAGE_STATUS;

/** Failures of the server during an admission. The response is an AdmissionReview that refuses the request with status code 500. */
export type ServerErrorCode =
  | 'DEADLINE'
  | 'OVERLOADED'
  | 'NOT_READY'
  | 'CLAIMS_PENDING'
  | 'CLAIMS_UNAVAILABLE'
  | 'SET_OVERTAKEN'
  | 'INTERNAL';

/** Errors that prevent the server from starting or from being registered. */
type StartErrorCode =
  | 'STATE_UNUSABLE'
  | 'HOST_NAME'
  | 'CERTIFICATE_UNUSABLE'
  | 'LISTEN_FAILED'
  | 'URL_UNUSABLE';

export type WebhookErrorCode = RequestErrorCode | ServerErrorCode | StartErrorCode;

/** An error of the webhook. Its message never contains values of an object. */
export class WebhookError<Code extends WebhookErrorCode = WebhookErrorCode> extends CodedError<Code> {
  override name = 'WebhookError';
}
