// SPDX-License-Identifier: Apache-2.0
// The check of a CREATE or UPDATE: candidates, record, content, Secrets, images. The first step that fails names itself.
import type { AdmittedObject } from '../actor/request.ts';
import type { ApprovedSet } from '../approved/set.ts';
import { changesOf, compareContent, foreignImages } from '../content/index.ts';
import { UNAPPROVED } from './events.ts';
import { type DeliveryFinding, denied, differenceFindings, passed, recordDenied } from './findings.ts';
import { validityOf } from './validity.ts';
import { byLeastChange, type Match, matchFindings, type Question, type Verdict } from './verdict.ts';

type Comparison = ReturnType<typeof compareContent>;

/** A record that lists the object, with the comparison of its version. */
interface Candidate extends Comparison {
  readonly set: ApprovedSet;
  readonly digest: string;
}

/** Checks the creation or the update of an object. */
export function checkWrite(object: AdmittedObject, question: Question): Verdict {
  const { old } = question.request;
  const verdict = checkObject(object, question);
  const { match, seen } = verdict;
  if (match?.validity.is === 'in-force' && seen === undefined) return verdict;
  if (old === undefined || changesOf(old, object, question.mutations).length > 0) return verdict;
  // The stored object has this content already. It counts as applied if it is exactly what a record approves.
  if (match !== undefined && seen !== undefined && match.validity.is !== 'rollback')
    return { ...verdict, isStored: true };
  return { findings: [passed('unchanged', 'the update changes nothing that a record approves')] };
}

/** Checks an object as it is given, whether or not the request changes it. */
export function checkObject(object: AdmittedObject, question: Question): Verdict {
  const { request, situation, intent } = question;
  const listing = situation.catalogue.listing(request.id);
  const compare = comparer(object, question);
  const counting: Match[] = [];
  const refused: { readonly set: ApprovedSet; readonly finding: DeliveryFinding }[] = [];
  const fitting = (): readonly (Match & Candidate)[] =>
    counting.flatMap((match) => compare(match.set).map((candidate) => ({ ...match, ...candidate })));
  for (const set of listing.filter(({ objects }) => objects.has(request.id))) {
    const validity = validityOf(set, request.id, situation, intent);
    if (validity.is === 'refused') refused.push({ set, finding: recordDenied(set, validity.refusal) });
    else counting.push({ set, validity });
  }
  const [best] = [...fitting()].sort(
    (a, b) =>
      a.differences.length - b.differences.length || a.kept.length - b.kept.length || byLeastChange(a, b),
  );
  if (best !== undefined && best.differences.length === 0) return withImages(object, best, question);
  // If the object is what a record approves that does not count, the reason helps more than a list of differences to another set.
  const meant = refused.slice(0, MOST_EXPLAINED).find(({ set }) => compare(set)[0]?.differences.length === 0);
  if (meant !== undefined) return { findings: [meant.finding], seen: UNAPPROVED, mayBeStale: true };
  const step = request.id.startsWith('/Secret/') ? 'secret' : 'content';
  if (best === undefined)
    return { findings: [refused[0]?.finding ?? noCandidate(question)], seen: UNAPPROVED };
  // The objects of a refused bundle cannot be compared. If it is the newest, it is probably the one that the requester applies.
  const [newest] = refused.filter(
    ({ set }) => set.refusal !== undefined && Date.parse(set.time) > Date.parse(best.set.time),
  );
  const findings = [
    ...differenceFindings(step, best.set, best.differences),
    ...(newest ? [newest.finding] : []),
  ];
  return { findings, seen: UNAPPROVED };
}

/** The number of records that do not count and are still compared, to explain a denial. */
const MOST_EXPLAINED = 20;

/** Returns a function that compares the object with its version in a set. The list is empty if that version is not ready. */
function comparer(given: AdmittedObject, { request, situation, mutations, definitions }: Question) {
  const known = new Map<string, Comparison>();
  const about = {
    given,
    mutations,
    ...(request.old && { old: request.old }),
    ...(definitions && { definitions }),
  };
  return (set: ApprovedSet): readonly Candidate[] => {
    const digest = set.objects.get(request.id)?.digest ?? '';
    const expected = situation.catalogue.expected(digest);
    if (expected === undefined) return [];
    const comparison = known.get(digest) ?? compareContent(expected, about);
    known.set(digest, comparison);
    return [{ set, digest, ...comparison }];
  };
}

const noCandidate = ({ request, situation }: Question): DeliveryFinding =>
  denied('candidates', {
    message: `no approved set of environment ${JSON.stringify(situation.environment.name)} has ${request.id}`,
  });

/** The last step. An image may equal the stored one and pass the comparison, although the record does not have it. */
function withImages(object: AdmittedObject, best: Match & Candidate, { mutations }: Question): Verdict {
  const { set, validity, kept, digest } = best;
  const foreign = foreignImages(object.value, set.images, mutations).map(({ path, ref }) =>
    denied('images', { message: `image ${JSON.stringify(ref)} is not among those of the record` }, path),
  );
  if (foreign.length > 0) return { findings: foreign, seen: UNAPPROVED };
  const match = { set, validity };
  const stays = kept.map((path) =>
    passed('kept', 'this field keeps its stored value, and not the approved one', path),
  );
  return { findings: [...matchFindings(match), ...stays], match, ...(kept.length === 0 && { seen: digest }) };
}
