// SPDX-License-Identifier: Apache-2.0
// Supplies the stored owners by which engine/actor/derive judges the writes of controllers and operators.
// - watching.ts keeps the templates of workloads.
// - reading.ts asks the API server for everything else, and when a watch is behind.
export type { Derivation } from '../../engine/actor/derive/index.ts';
export { type Derivations, openDerivation } from './derivation.ts';
