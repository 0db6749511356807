// SPDX-License-Identifier: Apache-2.0

/** Whether a pattern matches an environment; `*` stands for any characters. */
export function isMeant(pattern: string, environment: string | undefined): boolean {
  const expression = pattern.split('*').map((part) => part.replace(/[\\^$.+?()[\]{}|/]/g, '\\$&'));
  return environment !== undefined && new RegExp(`^${expression.join('.*')}$`, 's').test(environment);
}
