// SPDX-License-Identifier: Apache-2.0
// Compares an admitted (given) object with the approved one. It lists every gap (differing path), and drops those with an excuse:
// defaults, fields that the server assigns, and mutations that the Project allows. The remaining gaps are the differences.
import { type Fields, isRecord, textAt } from '../../../base/json/fields.ts';
import { pointerOf } from '../../../base/json/pointer.ts';
import type { Mutations } from '../../config/delivery.ts';
import { fitsUnpinned, isUnpinned } from '../../record/unpinned.ts';
import { groupOf } from '../../schema/table.ts';
import type { AdmittedObject } from '../actor/request.ts';
import { isAssigned } from './assigned.ts';
import {
  customShape,
  type Definition,
  type Definitions,
  pruned,
  versionInApiVersion,
  withDefaults,
} from './custom.ts';
import type { ExpectedObject } from './expected.ts';
import { comparedContent, isFree, kindNameOf } from './free.ts';
import { type Difference, differenceOf, exactValueOf, type Gap, valueAt } from './gap.ts';
import { isAllowed } from './mutations.ts';
import { isByPlatform } from './platforms.ts';
import { builtInShape, FREE, type Shape, withMetadataShape } from './shape.ts';
import { inApiVersion, isDropped, isNeutral, servedVersionOf } from './versions.ts';
import { gapsOf, NOT_STORED } from './walk.ts';

/** The request that an approved object is compared with. */
export interface ContentRequest {
  /** The object as the API server sent it, with its `managedFields`. */
  readonly given: AdmittedObject;
  /** The stored object. Absent for a CREATE. */
  readonly old?: AdmittedObject | undefined;
  readonly mutations: readonly Mutations[];
  /** The CustomResourceDefinitions (CRDs) and default classes of the cluster. */
  readonly definitions?: Definitions | undefined;
}

export interface ContentComparison {
  /** Empty if the given object is the approved one. */
  readonly differences: readonly Difference[];
  /** Paths at which an update keeps the stored value instead of the approved one. They do not deny. Never `/spec/replicas`. */
  readonly kept: readonly string[];
}

/** The approved object as the API server would send it. */
interface Form {
  readonly approved: Fields;
  readonly shape: Shape;
}

/** The shape (the types by path) of a kind that is not built in and has no known CRD: any JSON, with the usual metadata. */
const UNDEFINED_KIND = withMetadataShape(FREE);

/** A result with one difference, for objects that cannot be compared field by field. */
const whole = (path: string, approved: unknown, given: unknown): ContentComparison => ({
  differences: [{ path, approved: JSON.stringify(approved ?? null), given: JSON.stringify(given ?? null) }],
  kept: [],
});

/**
 * Compares an admitted object with the approved one, which `expected` has as written (`stated`) and with defaults (`defaulted`). Each form
 * of the approved object is tried: one without differences wins, or else the first is reported. Of a Secret's data, only the keys count.
 */
export function compareContent(expected: ExpectedObject, request: ContentRequest): ContentComparison {
  const { stated, defaulted } = expected;
  const { value } = request.given;
  if (defaulted === undefined) return whole('', 'an object that Kubernetes cannot read', kindNameOf(value));
  if (kindNameOf(stated) !== kindNameOf(value)) return whole('/kind', kindNameOf(stated), kindNameOf(value));
  let first: ContentComparison | undefined;
  for (const form of formsOf(expected, defaulted, request)) {
    const comparison = form && compareWith(form, expected, request);
    if (comparison?.differences.length === 0) return comparison;
    first ??= comparison;
  }
  return first ?? whole('/apiVersion', stated['apiVersion'], value['apiVersion']);
}

/** The forms to try. A custom kind can have two: by the cluster's CRD as last seen, which may be outdated, and by the CRD in its set. */
function formsOf(
  expected: ExpectedObject,
  defaulted: Fields,
  request: ContentRequest,
): readonly (Form | undefined)[] {
  const { value } = request.given;
  const [apiVersion, kind] = [
    servedVersionOf(textAt(value, 'apiVersion') ?? ''),
    textAt(value, 'kind') ?? '',
  ];
  const shape = builtInShape(apiVersion, kind);
  if (shape !== undefined) {
    const approved = inApiVersion(defaulted, apiVersion);
    return [approved && { approved, shape }];
  }
  const known = [request.definitions?.of(groupOf(apiVersion), kind), expected.definition].filter(
    (one) => one !== undefined,
  );
  if (known.length > 0) return known.map((definition) => customForm(defaulted, definition, apiVersion));
  return defaulted['apiVersion'] === apiVersion ? [{ approved: defaulted, shape: UNDEFINED_KIND }] : [];
}

/** The forms by schema and approved object. A changed definition has new schemas. */
const forms = new WeakMap<Fields, WeakMap<Fields, Form>>();

function customForm(
  stated: Fields,
  { schemas, isConverted }: Definition,
  apiVersion: string,
): Form | undefined {
  const [from, to] = [
    schemas.get(versionInApiVersion(stated['apiVersion'])),
    schemas.get(versionInApiVersion(apiVersion)),
  ];
  if (from === undefined || to === undefined || (from !== to && isConverted)) return undefined;
  const known = forms.get(to)?.get(stated);
  if (known !== undefined) return known;
  // Only the approved version prunes. Otherwise a version that lacks a field would be a way to drop it.
  const approved = withDefaults(withDefaults(pruned(stated, from), from), to);
  const form = { approved: isRecord(approved) ? approved : {}, shape: customShape(to) };
  forms.set(to, (forms.get(to) ?? new WeakMap<Fields, Form>()).set(stated, form));
  return form;
}

/**
 * Lists the gaps to one form, drops the excused ones, and splits the rest into `differences` and `kept`. Other files excuse:
 * - `isFree`: fields that anybody may change. `isAllowed`: the allowed `mutations`.
 * - `fitsUnpinned`: a checksum or `caBundle` that the approved object leaves open.
 * - `isAssigned`, `isByPlatform`: values that the API server, GKE or EKS Fargate sets.
 * - `isNeutral`: values that mean the same as none. `isDropped`: fields that this version of Kubernetes no longer has.
 */
function compareWith(
  { approved, shape }: Form,
  expected: ExpectedObject,
  request: ContentRequest,
): ContentComparison {
  const { old, mutations, definitions } = request;
  const object = exactValueOf(request.given);
  const stored = old === undefined ? NOT_STORED : exactValueOf(old);
  const isSecret = kindNameOf(object) === 'Secret';
  // A field that another API version lacks is lost through the client's choice, not through the cluster.
  const isSameVersion = expected.stated['apiVersion'] === request.given.value['apiVersion'];
  const open = gapsOf(
    { approved: comparedContent(approved), given: comparedContent(object), stored },
    shape,
  ).filter(
    (gap) =>
      !(
        (isSecret && isSecretValue(gap)) ||
        (isUnpinned(gap.approved) && fitsUnpinned(object, gap.steps, gap.given)) ||
        isFree(gap, object) ||
        isAllowed(gap, object, mutations) ||
        isAssigned(gap, { object, isNew: old === undefined, definitions }) ||
        isByPlatform(gap, { given: object, approved, stored: old && stored }) ||
        isUnusedDefault(gap, expected) ||
        isNeutral(gap, object) ||
        (isSameVersion && isDropped(gap, expected.minor)) ||
        isOpenNamespace(gap) ||
        isOwnName(gap, object) ||
        isBlankEnd(gap, object) ||
        (shape === UNDEFINED_KIND && gap.approved === null && gap.given === undefined)
      ),
  );
  // A gap with `storedDepth` has the value that the cluster stores already, so the update does not cause it and it is no difference.
  // `storedDepth` is the length of the path to that unchanged value. The path is `kept` if the approved manifest states a value there.
  const kept = open.flatMap(({ steps, approvedSteps, approved: value, storedDepth }) => {
    if (storedDepth === undefined || (value === undefined && storedDepth === steps.length)) return [];
    const isStated = !isEmpty(valueAt(expected.stated, approvedSteps.slice(0, storedDepth)));
    return isStated ? [pointerOf(steps.slice(0, storedDepth))] : [];
  });
  return {
    differences: open
      .filter(({ storedDepth }) => storedDepth === undefined)
      .map((gap) => differenceOf(gap, isSecret)),
    kept: [...new Set(kept)].filter((pointer) => pointer !== '/spec/replicas'),
  };
}

const isEmpty = (value: unknown): boolean =>
  value === undefined || value === null || (Array.isArray(value) && value.length === 0);

const isSecretValue = ({ steps, approved, given }: Gap): boolean =>
  steps.length === 2 && steps[0] === 'data' && approved !== undefined && given !== undefined;

/** `helm --create-namespace` adds the label `name` to a Namespace. It only repeats the label that the API server sets. */
const isOwnName = ({ steps, approved, given }: Gap, object: unknown): boolean =>
  approved === undefined &&
  pointerOf(steps) === '/metadata/labels/name' &&
  kindNameOf(object) === 'Namespace' &&
  given === textAt(object, 'metadata', 'name');

/** Helm 4 keeps the empty lines after a block scalar `|+` at the end of a template. Helm 3, which renders the approved object, cuts them. */
const isBlankEnd = ({ steps, approved, given }: Gap, object: unknown): boolean =>
  steps[0] === 'data' &&
  kindNameOf(object) === 'ConfigMap' &&
  typeof approved === 'string' &&
  typeof given === 'string' &&
  approved.endsWith('\n') &&
  given.startsWith(approved) &&
  /^\n+$/.test(given.slice(approved.length));

/** The id of an object decides about its namespace. A manifest may leave it out, or state one that the server removes. */
const isOpenNamespace = ({ steps, approved, given }: Gap): boolean =>
  pointerOf(steps) === '/metadata/namespace' && (approved === undefined || given === undefined);

/**
 * Whether the given object lacks only a default. No client can remove a default, so this cluster does not have it. The labels of a Job or
 * a ReplicationController are a default too, which the server leaves out as soon as a deliverer adds a label.
 */
function isUnusedDefault(gap: Gap, { stated, defaulted }: ExpectedObject): boolean {
  const { steps, approvedSteps, given, isField } = gap;
  if (given !== undefined || valueAt(stated, approvedSteps) !== undefined) return false;
  // After a conversion, the paths in the stated object are different ones.
  if (gap.shape.type !== undefined && valueAt(defaulted, approvedSteps) === undefined) return false;
  // A client can remove a part of a custom default: it sends an empty object instead of the whole default.
  if (gap.shape.type === undefined && valueAt(stated, approvedSteps.slice(0, -1)) === undefined) return false;
  return isField || (steps[0] === 'metadata' && steps[1] === 'labels');
}

/** The changes of an update, apart from the status, free fields and allowed mutations. A changed value of a Secret is a difference. */
export function changesOfUpdate(
  old: AdmittedObject,
  given: AdmittedObject,
  mutations: readonly Mutations[],
): readonly Difference[] {
  const object = exactValueOf(given);
  const shape =
    builtInShape(textAt(object, 'apiVersion') ?? '', textAt(object, 'kind') ?? '') ?? UNDEFINED_KIND;
  return gapsOf(
    { approved: comparedContent(exactValueOf(old)), given: comparedContent(object), stored: NOT_STORED },
    shape,
  )
    .filter((gap) => !isFree(gap, object) && !isAllowed(gap, object, mutations))
    .map((gap) => differenceOf(gap, kindNameOf(object) === 'Secret'));
}
