// SPDX-License-Identifier: Apache-2.0
// A proxy that ends TLS in front of one port of a replica, as an Ingress does. It may edit the responses. A port without a CA serves plain HTTP.
import { request as plainRequest } from 'node:http';
import { type RequestOptions, request as tlsRequest } from 'node:https';
import { text } from 'node:stream/consumers';
import { serveTls, type TlsIdentity } from './tls.ts';

export const openProxy = (
  identity: TlsIdentity,
  backend: () => Pick<RequestOptions, 'port' | 'ca'>,
  edit: (body: string) => string = (body) => body,
): ReturnType<typeof serveTls> =>
  serveTls(identity, (incoming, response) => {
    const { method, url: path } = incoming;
    const headers = { ...incoming.headers, 'accept-encoding': 'identity' };
    const target = backend();
    const request = target.ca === undefined ? plainRequest : tlsRequest;
    const sent = request({ ...target, host: '127.0.0.1', method, path, headers }, async (answer) => {
      const { 'content-length': _length, ...rest } = answer.headers;
      response.writeHead(answer.statusCode ?? 502, rest).end(edit(await text(answer).catch(String)));
    });
    incoming.pipe(sent.on('error', (error) => response.writeHead(502).end(String(error))));
  });
