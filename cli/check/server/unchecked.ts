// SPDX-License-Identifier: Apache-2.0
// Tells a server which parts the job could not render, so that the record names them. The server gets only their names.
import { oneLine } from '../../../base/escape/log.ts';
import { decide } from '../../../engine/evaluate/decide/decision.ts';
import {
  mergedParts,
  UNCHECKED,
  UNSENT_PART,
  uncheckedFindings,
} from '../../../engine/evaluate/decide/parts.ts';
import type { Decision } from '../../../engine/index.ts';
import type { Document } from '../../../engine/manifest/index.ts';
import { withParts } from '../../../project/discover/parts.ts';
import type { ReadSources } from '../../../project/discover/sources.ts';

interface ReadSet {
  readonly inputs: ReadSources;
  readonly documents: readonly Document[];
}

const NAME_MAX = 200;

/** Proxies refuse longer addresses. */
const QUERY_MAX = 4096;

/**
 * The body of a request and the values of its parameter `unsent`, with the names. They go into that parameter, which earlier servers
 * ignore. Only a long list goes into the body.
 */
export function withUnchecked(
  request: object,
  { inputs, unsent }: Pick<ReadSet, 'inputs'> & { readonly unsent: readonly string[] },
): readonly [request: object, unsent: readonly string[]] {
  const unchecked = mergedParts(inputs.unchecked ?? []).map(({ part }) =>
    oneLine(part).slice(0, NAME_MAX).toWellFormed(),
  );
  const values = unchecked.map((name) => `${UNSENT_PART}${name}`);
  const fits = new URLSearchParams(values.map((value) => ['unsent', value])).toString().length <= QUERY_MAX;
  return fits ? [request, [...unsent, ...values]] : [{ ...request, unchecked }, unsent];
}

/** The server's decision with the reasons, places and number of the parts, which only the job knows. */
export function withOwnParts(decision: Decision, { inputs, documents }: ReadSet): Decision {
  const own = uncheckedFindings(inputs.unchecked ?? []);
  if (own.length === 0) return decision;
  const findings = [...decision.findings.filter(({ rule }) => rule !== UNCHECKED), ...own];
  // Warnings change no verdict, so that of the server stays.
  const sorted = decide({ ...decision, findings }).findings;
  return withParts({ ...decision, findings: sorted }, { inputs, all: documents, unread: [] });
}
