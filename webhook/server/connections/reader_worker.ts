// SPDX-License-Identifier: Apache-2.0
// The code of a reader: a worker thread that takes connections off the main thread, so that the webhook can use several cores. It decrypts
// them, reads admissions and evaluates the quick ones. Each admission then goes to the main thread, which alone records decisions and
// builds responses. Requests for other paths are relayed to the main thread unchanged.
import { MessageChannel, type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { uuidv7 } from '../../../project/uuid.ts';
import { openDirectEvaluator } from '../../admission/direct.ts';
import {
  type AdmissionResponder,
  isAdmission,
  type ReceivedAdmission,
  serveAdmission,
} from '../../admission/exchange.ts';
import { packError, unpackError } from '../../admission/packed_error.ts';
import { handleClientErrors } from '../../http/reply.ts';
import { inBatches } from '../../http/turn.ts';
import { startWarming } from '../warming.ts';
import { openClientGuard } from './clients.ts';
import { httpsServer, replaceCertificate } from './https.ts';
import type {
  FromReader,
  PolicyEdition,
  ReadAdmission,
  ReaderData,
  ReaderResponse,
  StopStep,
  ToReader,
} from './messages.ts';
import { relayInTurn } from './relay.ts';
import { trackTraffic } from './traffic.ts';

const { tls, limits, engine }: ReaderData = workerData;
const sendToMain = (message: FromReader, ...moved: MessagePort[]): void =>
  parentPort?.postMessage(message, moved);
const submitAdmission = inBatches<ReadAdmission>((admissions) => sendToMain({ admissions }));
const direct = openDirectEvaluator(engine);
const waiting = new Map<number, (answer: ReaderResponse) => void>();
const state = { edition: 0, ticket: 0, isDraining: false, isWithdrawn: false };

/** For `serveAdmission`, which reads a body and calls `answer`. `memory` counts the bytes of the bodies that this thread holds. */
const answering: AdmissionResponder = {
  answer,
  refused: (error) => sendToMain({ refused: packError(error) }),
  memory: { bytes: 0 },
  limits,
  isDraining: () => state.isDraining || state.isWithdrawn,
};

const server = httpsServer(tls, limits);
const mayAdmit = openClientGuard(tls.clients, answering.refused);
const traffic = trackTraffic(server);
handleClientErrors(server, (event) => sendToMain({ event }));
server.on('request', (request, response) => {
  if (isAdmission(request))
    return void (mayAdmit(request, response) && serveAdmission(request, response, answering));
  relayInTurn(request, response, () => {
    const { port1, port2 } = new MessageChannel();
    sendToMain({ relayed: port2, remoteAddress: request.socket.remoteAddress }, port2);
    return port1;
  });
});
// This server gets its connections from the main thread. Node looks for slow clients only after this event.
server.emit('listening');

parentPort?.on('message', (message: ToReader) => {
  if ('answers' in message) for (const one of message.answers) waiting.get(one.ticket)?.(one);
  else if ('parts' in message) use(message);
  else if ('tls' in message) replaceCertificate(server, message.tls);
  else if ('isWithdrawn' in message) shed(message.isWithdrawn);
  else if ('step' in message) void stop(message.step);
  else if (traffic.connections() < limits.maxConnections) server.emit('connection', message.socket);
  else message.socket.destroy();
});

/** Tries a quick evaluation, submits the admission to the main thread, and waits for the response that has the same ticket. */
async function answer({ body, url, arrivedMs, readMs, parent }: ReceivedAdmission): Promise<string> {
  const [ticket, { edition }, time] = [state.ticket++, state, new Date()];
  // `evaluated` is undefined if the admission is not a quick one, or if its evaluation fails. The main thread then evaluates it.
  const evaluated = await direct.evaluate(body, { time, id: uuidv7(time) }).catch(() => undefined);
  const answered = await new Promise<ReaderResponse>((resolve) => {
    waiting.set(ticket, resolve);
    // The body is copied, because it may be a slice of a larger buffer, which would be sent too.
    submitAdmission({
      ticket,
      body: new Uint8Array(body),
      url,
      arrivedMs,
      readMs,
      parent,
      evaluated,
      edition,
    });
  });
  waiting.delete(ticket);
  answering.memory.bytes -= body.length;
  if ('error' in answered) throw unpackError(answered.error);
  return answered.text;
}

/**
 * Replaces the compiled policies (`parts`). `edition` numbers them, so that the main thread can discard outdated evaluations. After the
 * first policies, sample admissions make the code fast ("warm"). An error ends the thread, and the main thread starts another.
 */
function use({ parts, edition }: PolicyEdition): void {
  const isFirst = state.edition === 0;
  direct.use(parts);
  state.edition = edition;
  if (!isFirst) return;
  const project = 'project' in parts ? parts.project : undefined;
  const warming = startWarming({
    evaluate: direct.evaluate,
    threads: 1,
    isOpen: () => true,
    project,
    now: () => new Date(),
  });
  void warming.done.then(() => sendToMain({ done: 'warm' }));
}

/** While the replica is out of the Service, connections are closed, so that API servers move to other replicas. */
function shed(isWithdrawn: boolean): void {
  state.isWithdrawn = isWithdrawn;
  if (isWithdrawn) server.closeIdleConnections();
}

/** A graceful stop has two steps: `dwindle` waits until callers have moved away, and `finish` completes the open requests. */
async function stop(step: StopStep): Promise<void> {
  state.isDraining = true;
  if (step === 'dwindle') await traffic.dwindled(limits.drainDelayMs, limits.drainIdleMs);
  else {
    server.closeIdleConnections();
    await traffic.quiet(limits.drainTimeoutMs);
    traffic.destroy();
  }
  sendToMain({ done: step });
}
