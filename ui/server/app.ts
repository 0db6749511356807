// SPDX-License-Identifier: Apache-2.0
// The Express application of the web UI. Each request passes the security headers, the Host check, authentication and the form check, and
// then reaches the route of a section.

import type { IncomingMessage, ServerResponse } from 'node:http';
import express, { type NextFunction, type Request, type Response } from 'express';
import {
  type AccessControl,
  type AccessSettings,
  checkFormToken,
  checkHost,
  checkOrigin,
  type Exchange,
  hasToken,
  isOpenToJob,
  loginButton,
  openAccessControl,
  PageRefusal,
  readForm,
  type SendableReply,
  securityHeaders,
} from '../access/index.ts';
import { choiceIn, notFound, type Route, type Section, type Sources, UiError } from '../site/index.ts';
import type { ReplySender } from './reply.ts';
import { isApi } from './reply.ts';

export interface AppOptions extends AccessSettings {
  readonly site: Sources;
  readonly sections: readonly Section[];
  readonly send: ReplySender;
}

export interface App {
  handle(request: IncomingMessage, response: ServerResponse): void;
  /** A link that opens the web UI once, without a login. Absent unless the web UI is reachable from this machine only. */
  readonly oneTimeAddress: string | undefined;
}

type Step = (exchange: Exchange, request: Request) => Promise<SendableReply>;

export function createApp({ site, sections, send, ...settings }: AppOptions): App {
  const { address } = settings;
  const access = openAccessControl(site, settings);
  const headers = new Map(Object.entries(securityHeaders(address)));

  const refuse = (exchange: Exchange, error: unknown): Promise<void> => {
    const { request, response } = exchange;
    const needsLogin = error instanceof UiError && error.code === 'UI_LOGIN';
    const invalid = hasToken(request) ? ', error="invalid_token"' : '';
    if (needsLogin) response.setHeader('www-authenticate', `Bearer realm="countersign"${invalid}`);
    if (error instanceof PageRefusal && !isApi(request)) return send.reply(exchange, error.page);
    const offersLogin = needsLogin && exchange.visitor === undefined && access.loginMethods(request).hasLogin;
    return send.error(exchange, error, offersLogin ? loginButton() : undefined);
  };
  /** Wraps a step, the work of one route, in the checks of host and origin, and sends its reply or its error. */
  const serve =
    (step: Step) =>
    async (request: Request, response: Response): Promise<void> => {
      const exchange: Exchange = { request, response, query: queryOf(request) };
      response.setHeaders(headers);
      let stop: (() => void) | undefined;
      try {
        // A foreign page cannot send a job's token, so jobs may use any name of the server, such as its Service.
        if (!hasToken(request)) checkHost(request, address);
        if (request.method === 'POST') checkOrigin(request, address);
        const reply = await step(exchange, request);
        if (reply.kind === 'events' && exchange.visitor !== undefined)
          stop = access.watch(request, exchange.visitor, () => response.destroy());
        await send.reply(exchange, reply);
      } catch (error) {
        await refuse(exchange, error);
      } finally {
        stop?.();
      }
    };
  /** Authenticates before it refuses, so that strangers cannot learn which paths exist. */
  const refusing = (errorOf: (exchange: Exchange) => UiError) =>
    serve(async (exchange) => {
      exchange.visitor = await access.visitorOf(exchange.request);
      throw errorOf(exchange);
    });

  const steps = [
    ...access.publicRoutes.map(({ method, path, open }) => ({ method, path, step: open, isPublic: true })),
    ...sections
      .flatMap(({ routes }) => routes)
      .map((route) => ({
        method: route.method,
        path: route.path,
        step: stepOf(route, access),
        isPublic: false,
      })),
  ].toSorted((one, other) => rankOf(one.path).localeCompare(rankOf(other.path)));

  const app = express().disable('x-powered-by').disable('etag').enable('case sensitive routing');
  app.set('query parser', false);
  for (const { method, path, step, isPublic } of steps) {
    // A link checker sends HEAD, which must not use up a one-time address or a code.
    const methods = method === 'GET' && !isPublic ? ['GET', 'HEAD'] : [method];
    const handler = serve(step);
    app.all(path, (request, response, next) =>
      methods.includes(request.method) ? handler(request, response) : next(),
    );
  }
  for (const [path, same] of Map.groupBy(steps, ({ path }) => path))
    app.all(
      path,
      refusing(({ response }) =>
        wrongMethod(
          response,
          same.map(({ method }) => method),
        ),
      ),
    );
  app.use(refusing(() => notFound('this address', 'check the address')));
  // Express fails by itself only for a path that it cannot decode. Its own error page would show a stack.
  const malformed = refusing(
    () => new UiError('UI_REQUEST', 'the address is malformed', 'check the address'),
  );
  app.use((_error: unknown, request: Request, response: Response, _next: NextFunction) =>
    malformed(request, response),
  );
  return { handle: app, oneTimeAddress: access.oneTimeAddress };
}

/** The step of a section's route: authenticates the visitor, reads the form and checks its CSRF token, and calls the route. */
const stepOf =
  (route: Route, access: AccessControl): Step =>
  async (exchange, request) => {
    const { response, query } = exchange;
    const left = new AbortController();
    response.once('close', () => left.abort());
    const visitor = await access.visitorOf(request);
    exchange.visitor = visitor;
    if (visitor.how === 'job' && !isOpenToJob(visitor, route))
      throw visitor.person !== undefined
        ? new UiError(
            'UI_FORBIDDEN',
            'you have no role that allows this request',
            'countersign protect names approvers and deployers, and ui.viewers in the Project names readers',
          )
        : new UiError(
            'UI_FORBIDDEN',
            'this job may read only its own decisions, at /v1/decisions/ID',
            'to let it read whole environments, list it under ui.jobs in the Project of the server',
          );
    const form = route.method === 'POST' ? await readForm(request) : new URLSearchParams();
    if (route.method === 'POST') checkFormToken(form, visitor.formToken);
    const params = Object.fromEntries(
      Object.entries(request.params).map(([name, value]) => [name, String(value)]),
    );
    const visit = { visitor, params, query, form, wantsCsv: wantsCsv(request, query), signal: left.signal };
    return access.toSendable(exchange, await route.handle(visit));
  };

function wantsCsv(request: Request, query: URLSearchParams): boolean {
  const format = isApi(request) ? choiceIn(query, 'format', ['csv', 'json']) : query.get('format');
  return format ? format === 'csv' : request.accepts(['html', 'json', 'csv']) === 'csv';
}

function wrongMethod(response: ServerResponse, methods: readonly string[]): UiError {
  response.setHeader('allow', methods.join(', '));
  return new UiError(
    'UI_METHOD',
    `this address takes only ${methods.join(' and ')}`,
    'use a link or a form of the web UI',
  );
}

const queryOf = ({ url = '' }: IncomingMessage): URLSearchParams =>
  new URLSearchParams(url.replace(/^[^?]*/, ''));

/** Sorts a fixed segment before a parameter, so that the order of sections does not matter. */
const rankOf = (path: string): string =>
  path
    .split('/')
    .map((segment) => (segment.startsWith(':') ? '1' : '0'))
    .join('');
