// SPDX-License-Identifier: Apache-2.0
// A HelmRelease or an Application is often itself the output of an overlay or a chart. Its values then have a place only in that output, so
// the trace of a finding goes on there, until it reaches a file.
import { pointerOf } from '../../base/json/pointer.ts';
import type { DecidingLocation } from '../../engine/error.ts';
import type { Location, Source } from '../../engine/index.ts';
import { positionToEdit } from '../../engine/location.ts';
import {
  type Document,
  locate,
  parsePointerOrNone,
  pointerAt,
  type Slot,
  type Trace,
  type TracedLocation,
} from '../../engine/manifest/index.ts';

/** The streams that hold GitOps sources and their values, each with its objects. */
type Streams = ReadonlyMap<Source, readonly Document[]>;

/** @param place the place of the GitOps source, which stands for a value that cannot be traced further */
export const tracedThrough =
  (trace: Trace, streams: Streams, place: Location): Trace =>
  async (traced) => {
    const { decidedBy: stated, slot, inText, ...location } = await trace(traced);
    const text = inText && (await slotThrough(inText.text, streams));
    // A generator has copied a whole file into the ConfigMap.
    const copied = text?.keys.length === 0 &&
      inText && { file: text.file, line: inText.line, column: inText.column };
    const decidedBy = stated && { ...stated, ...copied };
    const own = slot && (await slotThrough(slot, streams));
    return {
      ...location,
      ...(decidedBy && { decidedBy: await placeThrough(decidedBy, streams, place) }),
      ...(own && { slot: own }),
    };
  };

const renderingNamed = (file: string, streams: Streams): Source | undefined =>
  [...streams.keys()].find(({ name, origins }) => name === file && origins !== undefined);

/** Traces a field of the YAML document that has this line. `keys` begin at that document, which may be a List. */
async function traceAt(
  stream: Source,
  { line, keys }: Pick<Slot, 'line' | 'keys'>,
  streams: Streams,
): Promise<TracedLocation | undefined> {
  const documents = streams.get(stream) ?? [];
  const begin = documents.findLast((one) => one.line <= line)?.line;
  const whole = pointerOf(keys);
  const document = documents.find((one) => one.line === begin && `${whole}/`.startsWith(`${one.pointer}/`));
  if (document === undefined) return undefined;
  const pointer = whole.slice(document.pointer.length);
  return stream.trace?.({ document, pointer, wanted: pointer, location: locate(stream, document, pointer) });
}

async function slotThrough(slot: Slot, streams: Streams): Promise<Slot | undefined> {
  const stream = renderingNamed(slot.file, streams);
  return stream === undefined ? slot : (await traceAt(stream, slot, streams))?.slot;
}

async function placeThrough(
  inner: DecidingLocation,
  streams: Streams,
  place: Location,
): Promise<DecidingLocation> {
  const stream = renderingNamed(inner.file, streams);
  if (stream === undefined) return inner;
  const document = streams.get(stream)?.findLast(({ line }) => line <= inner.line);
  const found = document && pointerAt(stream, document, inner);
  const keys = parsePointerOrNone(found?.pointer ?? '');
  const outer = found && (await traceAt(stream, { line: inner.line, keys }, streams));
  if (found === undefined || outer?.sourceLine === undefined) return { ...inner, ...positionToEdit(place) };
  const position = positionToEdit(outer);
  // A place inside a text, such as Argo CD's `values`, is some lines below its key.
  const below = outer.decidedBy === undefined ? inner.line - found.line : 0;
  return { ...inner, ...outer.decidedBy, ...position, line: position.line + below };
}
