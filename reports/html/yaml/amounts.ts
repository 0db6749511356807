// SPDX-License-Identifier: Apache-2.0
// Notes beside the quantities of an object in its normal form.

const AMOUNTS: ReadonlySet<string | undefined> = new Set([
  'limits',
  'requests',
  'hard',
  'default',
  'max',
  'min',
]);
const UNITS = ['Ki', 'Mi', 'Gi', 'Ti'];

/** The usual spelling of a quantity, because the normal form writes `128Mi` as `134217728` and `500m` as `500e-3`. */
export function amountOf(steps: readonly string[], value: unknown): string | undefined {
  if (!AMOUNTS.has(steps.at(-2)) || typeof value !== 'string') return undefined;
  if (/^\d+e-3$/.test(value)) return value.replace('e-3', 'm');
  const bytes = /^[1-9]\d{3,14}$/.test(value) ? Number(value) : Number.NaN;
  const power = UNITS.findLastIndex((_, index) => bytes % 1024 ** (index + 1) === 0);
  return power < 0 ? undefined : `${bytes / 1024 ** (power + 1)}${UNITS[power]}`;
}
