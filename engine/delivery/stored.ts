// SPDX-License-Identifier: Apache-2.0
// Compares an object that the cluster stores with an approved version. The checks of hooks and of replaced objects need that. They do not
// know who applied the object, so the marks and mutations of every deliverer are allowed.
import type { ProjectDelivery } from '../config/delivery.ts';
import type { Environment } from '../config/project.ts';
import { appliesIn } from './actor/declared.ts';
import type { AdmittedObject } from './actor/request.ts';
import { compareContent, type ExpectedObject, marksOf } from './compare/index.ts';

/** The JSON pointers at which a stored object differs from an approved version. */
export function storedDifferences(
  expected: ExpectedObject,
  given: AdmittedObject,
  project: ProjectDelivery,
  environment: Pick<Environment, 'name' | 'mutations'>,
): readonly string[] {
  const deliverers = (project.deliverers ?? []).filter((one) => appliesIn(one, environment.name));
  const mutations = [
    marksOf(deliverers.flatMap(({ tools }) => tools ?? [])),
    ...[environment, ...deliverers].flatMap((one) => one.mutations ?? []),
  ];
  if (given.value['kind'] !== 'Pod')
    return compareContent(expected, { given, mutations }).differences.map(({ path }) => path);
  // The scheduler and network plugins add to a stored pod, so only the values that its manifest states are compared.
  return compareContent(expected, { given, old: given, mutations }).kept;
}
