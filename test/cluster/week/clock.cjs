// SPDX-License-Identifier: Apache-2.0
// Preloaded into a server, this shifts its clock by the milliseconds in the file that WEEK_CLOCK names.
const { readFileSync } = require('node:fs');

const file = process.env['WEEK_CLOCK'];
const RealDate = Date;

if (file !== undefined) {
  const now = () => RealDate.now() + Number(readFileSync(file, 'utf8'));
  globalThis.Date = new Proxy(RealDate, {
    construct: (target, args) => Reflect.construct(target, args.length === 0 ? [now()] : args),
    get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
  });
}
