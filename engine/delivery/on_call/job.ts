// SPDX-License-Identifier: Apache-2.0
// Compares the Job of `kubectl create job --from=cronjob/NAME` with the template of the approved CronJob. The CronJob in the cluster is
// not used, because it may have drifted.
import { at, type Fields, isRecord, listAt } from '../../../base/json/fields.ts';
import type { Mutations } from '../../config/delivery.ts';
import type { AdmittedObject } from '../actor/index.ts';
import type { ApprovedSet } from '../bundle/set.ts';
import { compareContent, type Difference, type ExpectedObject } from '../compare/index.ts';
import type { DeliveryContext } from '../verdict.ts';
import { MANUAL } from './acts.ts';

const TEMPLATE = '/spec/jobTemplate';

/** The places at which a Job differs from the template of a CronJob in a set. Only its name is free, and it has one owner. */
export function differencesFromCronJob(
  given: AdmittedObject,
  { set, id }: { readonly set: ApprovedSet; readonly id: string },
  { situation: { catalogue, environment }, definitions }: DeliveryContext,
): readonly Difference[] {
  const job = catalogue.expected(set, id)?.job;
  if (job?.defaulted === undefined) return [{ path: '' }];
  const expected: ExpectedObject = {
    ...job,
    stated: asRun(job.stated, given),
    defaulted: asRun(job.defaulted, given),
  };
  return compareContent(expected, { given, mutations: mutationsOfJob(environment.mutations), definitions })
    .differences;
}

const fieldsOf = (value: unknown): Fields => (isRecord(value) ? value : {});

/** Adds to the Job of a template what kubectl adds. */
function asRun(job: Fields, { value }: AdmittedObject): Fields {
  const metadata = fieldsOf(job['metadata']);
  return {
    ...job,
    metadata: {
      ...metadata,
      name: at(value, 'metadata', 'name'),
      annotations: { ...fieldsOf(metadata['annotations']), [MANUAL[0]]: MANUAL[1] },
      ownerReferences: listAt(value, 'metadata', 'ownerReferences').slice(0, 1),
    },
  };
}

/** The changes that the cluster may make to the Job, and those that the Job inherits from its CronJob, such as Flux's chart version. */
function mutationsOfJob(own: Mutations = {}): readonly Mutations[] {
  const inherited = (own.paths ?? []).filter((path) => path.startsWith(`${TEMPLATE}/`));
  return [own, { paths: inherited.map((path) => path.slice(TEMPLATE.length)), labels: ['helm.sh/chart'] }];
}
