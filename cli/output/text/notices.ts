// SPDX-License-Identifier: Apache-2.0
// Lists the notices about a set, such as its unprotected objects, with one line for each. Approvers must see them all, so the list is not
// shortened to fit a screen.
import { oneLine } from '../../../base/escape/log.ts';
import { SET_NOTICES } from '../../../engine/evaluate/decide/notices.ts';
import { type Finding, objectId } from '../../../engine/index.ts';

/** A finding of a decision or of a record. */
type Notice = Pick<Finding, 'rule' | 'path'> & { readonly object: Finding['object'] | string };

/** A heading for each rule that has notices, and below it each object with its path. */
export const noticeLines = (notices: readonly Notice[]): readonly string[] =>
  [...SET_NOTICES].flatMap(([rule, meaning]) => {
    const lines = notices
      .filter((one) => one.rule === rule)
      .map(({ object, path = '' }) =>
        `${typeof object === 'string' ? object : objectId(object)} ${path}`.trimEnd(),
      );
    return lines.length === 0
      ? []
      : [`note: ${meaning} [${rule}]`, ...lines.map((line) => `    ${oneLine(line)}`)];
  });
