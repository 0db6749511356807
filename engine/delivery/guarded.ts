// SPDX-License-Identifier: Apache-2.0
// Says in which environments the webhook must see every change, and not only those that rules evaluate.
import { type EnvironmentDelivery, isProtected } from '../config/delivery.ts';
import type { EnvironmentProcess } from '../config/process.ts';

export const hasFreezes = ({ freezes = [] }: EnvironmentProcess): boolean => freezes.length > 0;

/** Whether an environment requires records or has freezes. It then needs deletions and all kinds. */
export const isGuarded = (environment: EnvironmentDelivery & EnvironmentProcess): boolean =>
  isProtected(environment) || hasFreezes(environment);
