// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';

/** The webhook's replicas. */
export const REPLICAS = ['replica-1', 'replica-2', 'replica-3'] as const;

const PROCESS_HARMS = ['kill', 'pause', 'starve'] as const;

/**
 * What can be done to each part. `webhook` is all three replicas. `replica` is the one that got the latest request: an API server sends
 * most requests over one connection, so a fault of another replica would go unnoticed.
 */
const HARMS = {
  replica: [...PROCESS_HARMS, 'fill the disk of', 'cut the database from', 'silence the database for'],
  webhook: PROCESS_HARMS,
  postgres: PROCESS_HARMS,
  'kube-apiserver': PROCESS_HARMS,
  etcd: PROCESS_HARMS,
  'kube-controller-manager': PROCESS_HARMS,
  'kube-scheduler': PROCESS_HARMS,
  node: ['lose'],
} as const;

/** One fault. */
export interface Fault {
  readonly part: keyof typeof HARMS;
  readonly harm: (typeof HARMS)[keyof typeof HARMS][number];
  /** The node that is lost, if the part is `node`. */
  readonly node: string;
  readonly seconds: number;
}

const PARTS = [
  'replica',
  'webhook',
  'postgres',
  'kube-apiserver',
  'etcd',
  'kube-controller-manager',
  'kube-scheduler',
  'node',
] as const;

/** Each pair of a part and a harm. */
const KINDS = PARTS.flatMap((part) => HARMS[part].map((harm) => ({ part, harm })));

/**
 * The endless rounds of a seed. A round has one fault, or two at once on different parts. The faults are dealt like a shuffled deck, so
 * each kind occurs once before any kind repeats.
 */
export function* rounds(seed: number): Generator<readonly Fault[], never> {
  let drawn = 0;
  const below = (limit: number): number =>
    createHash('sha256').update(`${seed} ${drawn++}`).digest().readUInt32BE() % limit;
  for (;;) {
    const deck = KINDS.map((kind) => ({ kind, place: below(2 ** 32) }))
      .sort((a, b) => a.place - b.place)
      // A node must be silent for longer than its grace period, or nobody notices.
      .map(({ kind }) => ({
        ...kind,
        node: `node-${1 + below(3)}`,
        seconds: (kind.part === 'node' ? 15 : 3) + below(10),
      }));
    for (let first = deck.shift(); first !== undefined; first = deck.shift()) {
      const [next] = deck;
      const isPair = next !== undefined && groupOf(next) !== groupOf(first) && below(2) === 0;
      yield [first, ...deck.splice(0, isPair ? 1 : 0)];
    }
  }
}

const groupOf = ({ part }: Fault): string => (part === 'replica' ? 'webhook' : part);

/** Whether a fault excuses the controllers. A fault of one replica does not, because the other two must carry on. */
export const isBlocking = ({ part }: Fault): boolean => part !== 'replica';

/** A fault in words, such as "pause etcd for 7 s". */
export function describeFault({ part, harm, node, seconds }: Fault): string {
  const names: Partial<Record<Fault['part'], string>> = {
    node,
    replica: 'one replica',
    webhook: 'all replicas',
  };
  return `${harm} ${names[part] ?? part} for ${seconds} s`;
}
