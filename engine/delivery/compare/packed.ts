// SPDX-License-Identifier: Apache-2.0
// The form in which a server holds its approved objects. It has thousands, and needs the content of one only to check a write or a change.
// As JavaScript values, they would take about ten times the memory.
import { deserialize, serialize } from 'node:v8';
import { compress, decompress } from '../../../base/compressed.ts';
import type { ExpectedObject } from './expected.ts';

type Content = Pick<ExpectedObject, 'stated' | 'defaulted' | 'job'>;

/** The contents that were unpacked last, the oldest first. One comparison reads a content many times. */
const unpacked = new Map<PackedObject, Content>();
const MOST_UNPACKED = 32;

/** An `ExpectedObject` whose content is compressed until somebody reads it. Spreading it does not copy the content. */
export class PackedObject implements ExpectedObject {
  readonly apiVersion;
  readonly definition;
  readonly minor;
  readonly #packed: string;

  constructor({ apiVersion, definition, minor, ...content }: ExpectedObject) {
    this.apiVersion = apiVersion;
    this.definition = definition;
    this.minor = minor;
    this.#packed = compress(serialize(content), `expected ${content.stated['kind']}`);
  }

  get stated(): Content['stated'] {
    return this.#content().stated;
  }

  get defaulted(): Content['defaulted'] {
    return this.#content().defaulted;
  }

  get job(): Content['job'] {
    return this.#content().job;
  }

  #content(): Content {
    const content: Content = unpacked.get(this) ?? deserialize(decompress(this.#packed));
    unpacked.set(this, content);
    const [oldest] = unpacked.keys();
    if (oldest !== undefined && unpacked.size > MOST_UNPACKED) unpacked.delete(oldest);
    return content;
  }
}
