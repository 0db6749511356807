// SPDX-License-Identifier: Apache-2.0
import { expect, it } from '@jest/globals';
import { LINK_NAMES, type Purpose } from '../../../engine/record/purpose.ts';
import { writeStatement } from '../../../engine/record/statement.ts';
import { evaluationOf } from '../../webhook/harness.ts';

const links = Object.fromEntries(LINK_NAMES.map((name) => [name, `https://gitlab.example/${name}`]));

it.each<Purpose>([{ links }, { reason: 'a faster cart' }, { ticket: 'SHOP-1' }])(
  'a record without a revision still has what the requester said: %j',
  (purpose) => {
    const { text } = writeStatement({ ...evaluationOf(), purpose }, { version: '0.1.0', opa: '1.0.0' });
    expect(JSON.parse(text).predicate.change).toEqual(purpose);
  },
);
