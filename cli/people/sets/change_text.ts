// SPDX-License-Identifier: Apache-2.0
// The difference between a change and what runs, as `approve` and `deploy` print it: changed lines of YAML below their parent keys.
import { oneLine, visible } from '../../../base/escape/log.ts';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { plural } from '../../../base/text.ts';
import { splitObjectId } from '../../../engine/delivery/ids.ts';
import { countStates, inReviewOrder, STATES, type StatedObject } from '../../../reports/html/report/kinds.ts';
import { amountOf, changedLines, yamlLinesOf } from '../../../reports/html/yaml/index.ts';

/** The objects of a set as JSON, by their ids. */
interface SetObjects {
  readonly objects: ReadonlyMap<string, Uint8Array>;
  readonly deletes: Iterable<string>;
}

interface DifferenceOptions {
  /** The command that shows every line. With it, long new objects are cut and name this command. Changed lines are never cut. */
  readonly showAll?: string | undefined;
  /** Marks values that look like credentials as hidden, for the log of a pipeline. An approver must see every value. */
  readonly hidesCredentials?: boolean;
}

const MOST_LINES_OF_NEW = 120;
const SIGNS = { added: '+', removed: '-', same: ' ' } as const;
const HEADS = { changed: 'change', deleted: 'delete', new: 'create', gone: 'keep', same: 'same' } as const;
const COUNTS = {
  changed: 'to change',
  deleted: 'to delete',
  new: 'to create',
  gone: 'left out but not deleted',
  same: 'unchanged',
} as const;

/** Each object that differs, the most sensitive kinds first, and then one line that counts them. `running` is undefined if nothing runs. */
export function differenceText(
  change: SetObjects,
  running: Pick<SetObjects, 'objects'> | undefined,
  { showAll, hidesCredentials = false }: DifferenceOptions = {},
): string {
  const before = running?.objects ?? new Map<string, Uint8Array>();
  const stated = inReviewOrder(statesOf(change, before));
  const linesOf = (json: Uint8Array | undefined) =>
    json === undefined
      ? []
      : yamlLinesOf(parseJsonBytes(json), { noteOf: amountOf }).map((line) =>
          hidesCredentials || line.text.startsWith(`${line.exact}  # `)
            ? line
            : { ...line, text: line.exact },
        );
  let cut = 0;
  const parts = stated.flatMap(({ id, state }): readonly string[] => {
    if (state === 'same') return [];
    const head = `${HEADS[state]} ${objectName(id)}`;
    if (state === 'gone' || (state === 'deleted' && showAll !== undefined)) return [head];
    const all = changedLines(linesOf(before.get(id)), linesOf(change.objects.get(id)));
    const lines = state === 'new' && showAll !== undefined ? all.slice(0, MOST_LINES_OF_NEW) : all;
    cut += all.length - lines.length;
    return [
      head,
      ...lines.map(({ kind, text }) => `  ${visible(`${SIGNS[kind]} ${text}`)}`),
      ...(lines.length < all.length ? [`  … ${plural(all.length - lines.length, 'more line')}`] : []),
    ];
  });
  const counts = countStates(stated);
  const total = STATES.filter((one) => counts[one] > 0).map((one) => `${counts[one]} ${COUNTS[one]}`);
  const rest = cut === 0 ? [] : [`${plural(cut, 'line')} not shown; to see all: ${showAll}`];
  return `${[...parts, `objects: ${total.join(', ') || 'none'}`, ...rest].join('\n')}\n`;
}

function statesOf(
  { objects, deletes }: SetObjects,
  before: ReadonlyMap<string, Uint8Array>,
): readonly StatedObject[] {
  const deleted = new Set(deletes);
  return [
    ...[...objects].map(([id, json]): StatedObject => {
      const was = before.get(id);
      return { id, state: was === undefined ? 'new' : Buffer.compare(was, json) === 0 ? 'same' : 'changed' };
    }),
    ...[...deleted].map((id): StatedObject => ({ id, state: 'deleted' })),
    ...[...before.keys()]
      .filter((id) => !objects.has(id) && !deleted.has(id))
      .map((id): StatedObject => ({ id, state: 'gone' })),
  ];
}

/** An object as people name it: `Deployment shop/web`. A group with a dot is added, because anybody can define a kind of the same name. */
export function objectName(id: string): string {
  const { group, kind, namespace, name } = splitObjectId(id);
  return oneLine(
    `${kind}${group.includes('.') ? `.${group}` : ''} ${namespace === '' ? '' : `${namespace}/`}${name}`,
  );
}
