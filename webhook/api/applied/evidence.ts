// SPDX-License-Identifier: Apache-2.0
// Decides who may ask `POST /v1/applied?about=images` about an environment: the server of an environment that promotes from it, and
// everybody with a role in one of the two.
import { bodyDigest, SERVER_SCHEME, serverOfRequest } from '../../../attest/requests/index.ts';
import { at, listAt, textAt, textsAt } from '../../../base/json/fields.ts';
import { parseStrict } from '../../../base/json/strict.ts';
import { environmentAnywhere } from '../../../engine/config/environments.ts';
import type { Environment } from '../../../engine/config/project.ts';
import { mayRead } from '../../../engine/config/readers.ts';
import { serverKeysIn, serverKeysOf } from '../../../engine/process/evidence.ts';
import { promotersOf } from '../../../engine/process/stages.ts';
import type { EvidenceQuestion } from '../../../project/process/exchange.ts';
import { WebhookError } from '../../error.ts';
import { callerRefused, type IdentityOptions, identify, type RequestHead } from '../identity.ts';

const INSTALL_AGAIN =
  'run countersign install in this cluster again, so that its server has the newest Project';

/**
 * Verifies the headers, and returns a function that reads the questions from the body.
 * Both fail with {WebhookError} CALLER_REFUSED | REQUEST_SHAPE; {AttestError} TOKEN_KEYS
 */
export async function verifyAsker(
  request: RequestHead,
  options: IdentityOptions,
): Promise<(body: Buffer) => readonly EvidenceQuestion[]> {
  const { project } = options;
  const isServer = request.headers.authorization?.startsWith(`${SERVER_SCHEME} `) === true;
  const asker = isServer ? serverAsker(request, options) : await callerAsker(request, options);
  return (body) => {
    asker.checkBody(body);
    const questions = parseQuestions(body);
    for (const { name } of questions) {
      const environment = environmentAnywhere(project, name);
      if (environment === undefined || ![environment, ...promotersOf(project, name)].some(asker.hasRole))
        throw callerRefused(
          `it has no role in ${JSON.stringify(name)}, or in an environment that promotes from it`,
          INSTALL_AGAIN,
        );
    }
    return questions;
  };
}

interface Asker {
  checkBody(body: Uint8Array): void;
  hasRole(environment: Environment): boolean;
}

async function callerAsker(request: RequestHead, options: IdentityOptions): Promise<Asker> {
  const caller = await identify(request, options);
  return {
    checkBody: caller.checkBody,
    hasRole: (environment) => mayRead(options.project, environment, caller),
  };
}

function serverAsker(
  { headers, url: path = '' }: RequestHead,
  { project, serverKey, now }: IdentityOptions,
): Asker {
  const signed = serverOfRequest(
    headers.authorization ?? '',
    { serverKey, path, now },
    serverKeysIn(project),
  );
  if (signed === undefined)
    throw callerRefused(
      'no server of the Project has signed the request in the last 10 minutes',
      `compare the clocks, or ${INSTALL_AGAIN}`,
    );
  return {
    checkBody(body) {
      if (bodyDigest(body) !== signed.digest)
        throw callerRefused('the signature is for another body', 'try again');
    },
    hasRole: ({ name }) => serverKeysOf(name, project).includes(signed.signer.der),
  };
}

const MOST_ENVIRONMENTS = 100;
const MOST_IMAGES = 5_000;

function parseQuestions(body: Buffer): readonly EvidenceQuestion[] {
  const value: unknown = parseStrict(body)?.value;
  const questions = listAt(value, 'environments').map((one) => {
    const version = textAt(one, 'version');
    return {
      name: textAt(one, 'name') ?? '',
      images: textsAt(one, 'images'),
      ...(version !== undefined && { version }),
    };
  });
  const fits =
    questions.length <= MOST_ENVIRONMENTS && questions.every(({ images }) => images.length <= MOST_IMAGES);
  if (at(value, 'kind') === 'EvidenceRequest' && questions.length > 0 && fits) return questions;
  throw new WebhookError(
    'REQUEST_SHAPE',
    `the body must be an EvidenceRequest with 1 to ${MOST_ENVIRONMENTS} environments of at most ${MOST_IMAGES} images`,
    { hint: 'docs/reference/api.md describes the request' },
  );
}
