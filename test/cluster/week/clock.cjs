// SPDX-License-Identifier: Apache-2.0
// Preloaded into a program, this shifts its clock by the milliseconds in the file that WEEK_CLOCK names. A second number in that file
// is a time at which the clock stops.
const { readFileSync } = require('node:fs');

const file = process.env['WEEK_CLOCK'];
const RealDate = Date;

if (file !== undefined) {
  const now = () => {
    const [shiftMs = 0, limitMs = Infinity] = readFileSync(file, 'utf8').split(' ').map(Number);
    return Math.min(RealDate.now() + shiftMs, limitMs);
  };
  globalThis.Date = new Proxy(RealDate, {
    construct: (target, args) => Reflect.construct(target, args.length === 0 ? [now()] : args),
    get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
  });
}
