// SPDX-License-Identifier: Apache-2.0
// Verifies the promotion of a change bundle without a network. The images come from its objects, the soaks from the statements that servers
// have signed, and the rule from the verifier's own Project. Only the values of the metrics are the word of the record's signer.
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { type AnySignedStatement, revokedSets } from '../../approvals/index.ts';
import type { PromotionRule } from '../../config/process.ts';
import { idOf, type JsonValue } from '../../manifest/index.ts';
import { readEvidence } from '../../process/evidence.ts';
import type {
  AppliedImages,
  PromotedImage,
  Promotion,
  PromotionEvidence,
  SetImage,
} from '../../process/facts.ts';
import { metricFindings, soakFinding } from '../../process/findings.ts';
import { setImagesOf } from '../../process/images.ts';
import { liftIn, promotionByRecord } from '../../process/recorded.ts';
import { promotedImages, soakOf } from '../../process/soak.ts';
import type { DecisionPredicate } from '../../record/predicate.ts';
import type { BackingContext } from './backing.ts';
import type { ChangeContent } from './files.ts';
import { CHECK_AGAIN } from './record.ts';
import type { ApprovedSet, Refusal } from './set.ts';

/** `signedIn` has the verified statements of people in the environment itself and in those that it promotes from. */
export interface PromotionContext extends Pick<BackingContext, 'project' | 'environment' | 'trust' | 'now'> {
  readonly signedIn: ReadonlyMap<string, readonly AnySignedStatement[]>;
}

/** A promotion as the verifier finds it. `refusal` keeps the set from starting. */
export interface VerifiedPromotion extends Pick<ApprovedSet, 'promotion' | 'restsOn'> {
  readonly refusal?: Refusal;
}

/** Computes the promotion of a set again. A lift that the record states counts here, because `backingOf` refuses a false one. */
export function verifiedPromotion(
  content: ChangeContent,
  decided: DecisionPredicate,
  context: PromotionContext,
): VerifiedPromotion {
  const { project, trust, now, environment } = context;
  const { name, promotion: rule } = environment;
  if (rule === undefined) return {};
  const recorded = decided.process?.promotion;
  if (recorded === undefined)
    return { refusal: { message: 'it says nothing about its promotion', remedy: CHECK_AGAIN } };
  const files = content.statements.map(({ bytes }) => bytes);
  const { evidence, refused } = readEvidence(files, { project, trust, at: now });
  // Anybody can add files to a change bundle, so only the statements count that its record lists.
  const applied = evidence.applied.filter(
    ({ statement }) => recorded.statements.includes(statement) || (recorded.omitted?.statements ?? 0) > 0,
  );
  const images = promotedImages(
    imagesOf(content, decided),
    { applied, revoked: applied.flatMap((one) => revokedIn(one, context)) },
    { environment: name, application: decided.scope.application, rule, time: new Date(decided.time) },
  );
  const promotion = promotionByRecord(rule, images, decided.process);
  if (liftIn(decided.process, 'promotion') !== undefined) return { promotion };
  const [fault] = promotionFaults(promotion, rule);
  if (fault === undefined) return { promotion, restsOn: recordsBehind(images, applied) };
  const message = `its promotion does not hold: ${[fault, ...refused.slice(0, 1)].join('; ')}`;
  return { promotion, refusal: { message, remedy: CHECK_AGAIN } };
}

/** What a promotion lacks, one text for each image and metric. */
const promotionFaults = (promotion: Promotion, rule: PromotionRule): readonly string[] =>
  [
    ...promotion.images.flatMap(
      (one) => soakFinding(one, { ...rule, soak: soakOf(rule) }, { lifters: [] }) ?? [],
    ),
    ...metricFindings(promotion, { promotion: rule, lifters: [] }),
  ].map(({ message }) => message.replace(/; the change can.*$/s, ''));

/** The images of the objects. The webhook also admits those that only the record lists, so these count as images without a digest. */
function imagesOf({ objects }: ChangeContent, { images }: DecisionPredicate): readonly SetImage[] {
  const own = setImagesOf(
    [...objects.values()].map(({ json }) => {
      const value: JsonValue = parseJsonBytes(json);
      return { value, id: idOf(value) };
    }),
  );
  const refs = new Set(own.map(({ ref }) => ref));
  return [...own, ...images.flatMap(({ ref }) => (refs.has(ref) ? [] : [{ ref }]))];
}

/** The revoked sets and records of a statement. A set that began to run after its revocation has been approved again. */
function revokedIn(applied: AppliedImages, { signedIn }: PromotionContext): PromotionEvidence['revoked'] {
  const { environment, set, record, time, runs } = applied;
  const revoked = revokedSets(signedIn.get(environment) ?? []);
  return [{ sets: [set], records: [record], from: time }, ...runs]
    .flatMap(({ sets, records, from }) => [
      ...records.filter((digest) => revoked.has(digest)),
      ...sets.filter((digest) => Date.parse(revoked.get(digest)?.time ?? '') >= Date.parse(from)),
    ])
    .map((digest) => ({ environment, digest }));
}

/** The sets and records that the images rest on, each once. */
function recordsBehind(
  images: readonly PromotedImage[],
  applied: readonly AppliedImages[],
): PromotionEvidence['revoked'] {
  const statements = new Map(applied.map((one) => [one.statement, one]));
  const all = images.flatMap(({ digest: image, known, soaks }) => {
    const own = statements.get(known?.statement ?? '');
    if (own !== undefined)
      return [own.set, own.record].map((digest) => ({ environment: own.environment, digest }));
    return soaks.flatMap((soak) =>
      soak.state === 'missing'
        ? []
        : (statements.get(soak.statement)?.runs ?? [])
            .filter((run) => run.image === image && run.from === soak.from)
            .flatMap(({ sets, records }) => [...sets, ...records])
            .map((digest) => ({ environment: soak.environment, digest })),
    );
  });
  return [...new Map(all.map((one) => [`${one.environment} ${one.digest}`, one])).values()];
}
