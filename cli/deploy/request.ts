// SPDX-License-Identifier: Apache-2.0
// Asks the server for a change, and verifies that each response is about exactly the objects that were sent.
import { AttestError } from '../../attest/error.ts';
import { changeFilesOf, OBJECTS_FILE } from '../../engine/delivery/bundle/files.ts';
import type { ChangeView, SetContent } from '../../engine/delivery/request/view.ts';
import { commitIn } from '../../project/discover/commit.ts';
import { statedHeading } from '../check/change.ts';
import { type ReadSet, requestOf } from '../check/server/check.ts';
import { mismatchFault } from '../check/server/response.ts';
import { withUnchecked } from '../check/server/unchecked.ts';
import { requestChange } from '../server/changes.ts';
import { verifiedContent } from '../server/content.ts';
import type { Change, Deployment, ProvedSet } from './deployment.ts';
import { linksOf } from './links.ts';

type Verifier = Pick<Deployment, 'environment' | 'application' | 'io'> & {
  readonly server: Pick<Deployment['server'], 'trust'>;
};

const refusal = (why: string): AttestError =>
  new AttestError('SERVER_ANSWER', `the change that the server shows is refused: ${why}`, {
    hint: 'nothing was applied: tell the people who run the server',
  });

/** Verifies a set of the application. @throws {AttestError} SERVER_ANSWER */
export function provedSet(
  content: SetContent,
  { server, environment, application, io }: Verifier,
): ProvedSet {
  const verified = verifiedContent(content, {
    trust: server.trust,
    environment: environment.name,
    now: io.now(),
  });
  if ((verified.heading?.application ?? application) !== application)
    throw refusal('it belongs to another application');
  return { ...verified, content };
}

/** As `provedSet`, for a set that is about to be applied. @throws {AttestError} SERVER_ANSWER */
export function allowedSet(content: SetContent, run: Verifier): ProvedSet {
  const proved = provedSet(content, run);
  if (proved.predicate.verdict !== 'allow') throw refusal('no record allows it');
  return proved;
}

/** Verifies a view against objects that are known here. Only a signed allow releases them. @throws {AttestError} SERVER_ANSWER */
export function changeOf(view: ChangeView, objects: string, run: Verifier): Change {
  const verify = view.state === 'released' ? allowedSet : provedSet;
  const proved = verify({ listing: view.listing, objects, record: view.record }, run);
  if (proved.set !== view.set) throw refusal('its id is not the digest of its objects');
  const fault = mismatchFault(view.decision, proved.predicate);
  if (fault !== undefined) throw refusal(fault);
  return { ...proved, view };
}

/** Sends the objects. The server may add a revision and deletes, and nothing else. Rejects with {AttestError} SERVER_* */
export async function askFor(read: ReadSet, run: Deployment): Promise<Change> {
  const { args, io, server, environment, application } = run;
  const { revision } = statedHeading(args);
  const checkout = commitIn('.', io.env);
  const request = {
    ...requestOf(args, read),
    ...{ application, revision, checkout: revision === undefined ? checkout : undefined },
    ...{ reason: args.text('reason'), ticket: args.text('ticket'), links: linksOf(io.env, checkout) },
  };
  const view = await requestChange(server, environment.name, ...withUnchecked(request, read));
  const files = changeFilesOf({
    listing: read.set.listing,
    documents: read.placed,
    record: new Uint8Array(),
    statements: [],
  });
  const change = changeOf(view, Buffer.from(files.get(OBJECTS_FILE) ?? []).toString(), run);
  if (
    change.heading?.application !== application ||
    (revision !== undefined && change.heading.revision !== revision)
  )
    throw refusal('it names another application or revision');
  const deletes = new Set(change.deletes);
  if (
    read.set.entries.some(({ id, digest }) =>
      digest === undefined ? !deletes.has(id) : !change.objects.has(id),
    )
  )
    throw refusal('it lists other objects');
  return change;
}
