// SPDX-License-Identifier: Apache-2.0
// The background jobs that make a sample or an evidence pack for the web UI: one collects the files, and one archives them. In between, the
// server's main thread signs the list of files, because only it has the key.

import { hash } from 'node:crypto';
import { deserialize, serialize } from 'node:v8';
import type { SigstoreBundle } from '../../../attest/index.ts';
import { matchesGlob } from '../../../base/glob.ts';
import { EngineError } from '../../../engine/index.ts';
import { plural } from '../../../reports/html/report/words.ts';
import { gapLine, type ShownGap } from '../../../reports/ledger/delivered.ts';
import { type OnProgress, withLedger } from '../../../reports/ledger/scan.ts';
import { trustForEnvironments } from '../../../reports/ledger/trust.ts';
import { packEvidence } from '../../../reports/packs/evidence.ts';
import type { OutFile } from '../../../reports/packs/proofs.ts';
import { drawSample } from '../../../reports/packs/sample.ts';
import { type FileList, listOf, packed, sealed } from '../../../reports/packs/sealed.ts';
import { sees } from '../../site/index.ts';
import { PACK_BOUNDS, type PackOrder } from './order.ts';
import { type ComplianceSettings, frameworkOf, ledgerOptionsOf } from './settings.ts';

export interface CollectRequest {
  readonly work: 'collect';
  readonly setting: ComplianceSettings;
  readonly order: PackOrder;
  /** Whether the server will sign the list of files afterwards. */
  readonly isSigned: boolean;
  readonly now: Date;
}

export interface PackFacts {
  readonly records: number;
  /** For a sample: the number of changes that it was drawn from. */
  readonly population?: number;
  /** The ids of decisions whose records do not verify. */
  readonly failing: readonly string[];
  readonly warnings: readonly string[];
}

/** The files stay serialised, so that the thread of the web UI only passes them on. */
export interface CollectedFiles {
  readonly facts: PackFacts;
  readonly list: FileList;
  readonly files: Uint8Array;
}

export interface ArchiveRequest {
  readonly work: 'archive';
  readonly files: Uint8Array;
  readonly signature: SigstoreBundle | undefined;
}

export interface ReportArchive {
  readonly bytes: Uint8Array;
  readonly sha256: string;
}

const tooLarge = (what: string, kind: PackOrder['kind']): EngineError =>
  new EngineError('INPUT_TOO_LARGE', what, {
    hint: `choose a shorter period or one environment, or run countersign report ${kind}`,
  });

/**
 * Makes the report's files from the ledger. `order` is the visitor's request, and `scope` their environments: records and trusted keys of
 * other environments are left out. Rejects with {EngineError} INPUT_TOO_LARGE | INPUT_UNREADABLE, or as `packEvidence` and `drawSample` do
 */
export async function collectFiles(
  { setting, order, isSigned, now }: CollectRequest,
  onProgress: OnProgress,
  bounds: Readonly<Record<'records' | 'bytes', number>> = PACK_BOUNDS,
): Promise<CollectedFiles> {
  const { scope } = setting;
  const span = { from: new Date(order.from), to: new Date(order.to) };
  const defaults = ledgerOptionsOf(setting, span, now);
  const given = scope === 'all' ? defaults.given : trustForEnvironments(defaults.given, scope);
  const isAsked = (name: string | undefined): boolean =>
    sees(scope, name) &&
    (order.pattern === undefined || (name !== undefined && matchesGlob(order.pattern, name)));
  const warnings = new Set<string>();
  const warn = (): void => void warnings.add('A policy could not be read, so controls may lack its rules.');
  const made = await withLedger(
    setting.place,
    given,
    async (ledger) => {
      if (order.kind === 'sample') {
        const sample = await drawSample(ledger, { ...order, span, isAsked }, given);
        return { ...sample, counts: { records: sample.drawn.length, population: sample.population.length } };
      }
      const options = {
        ...defaults,
        given,
        isAsked,
        warn,
        framework: frameworkOf(order.framework, defaults),
      };
      const pack = await packEvidence(ledger, options, {
        isSigned,
        onSurvey: ({ decisions }) => {
          if (decisions <= bounds.records) return;
          throw tooLarge(
            `the period has ${plural(decisions, 'decision')}, and a pack from the web UI holds at most ${bounds.records.toLocaleString('en-US')}`,
            'evidence',
          );
        },
      });
      for (const { message } of pack.problems)
        warnings.add(`The mapping of rules to controls has a fault: ${message}.`);
      return { ...pack, counts: { records: pack.records.length } };
    },
    // `done` counts on through two passes over the ledger.
    ({ done, total }) => onProgress({ done, total: 2 * total }),
  );
  refuseHidden(made.gaps, setting);
  if (made.files.reduce((sum, { text }) => sum + text.length, 0) > bounds.bytes)
    throw tooLarge(`the files are larger than ${bounds.bytes >> 20} MiB`, order.kind);
  for (const gap of made.gaps) warnings.add(`Coverage gap: ${gapLine(gap)}.`);
  const failing = made.failing.map(({ decision }) => decision.id);
  return {
    facts: { ...made.counts, failing, warnings: [...warnings] },
    list: listOf(made.files),
    files: serialize(made.files),
  };
}

/**
 * Refuses a report with a coverage gap (a time when changes could bypass the webhook) that also names environments hidden from the visitor.
 * The signed statement cannot be redacted, and leaving it out would mislead the auditor.
 */
function refuseHidden(gaps: readonly ShownGap[], { scope }: ComplianceSettings): void {
  if (gaps.every(({ environments }) => environments.every((name) => sees(scope, name)))) return;
  throw new EngineError(
    'INPUT_UNREADABLE',
    'the report must include a coverage gap whose signed statement is also about environments that you may not see',
    {
      hint: 'ask a viewer of all environments to make this report',
    },
  );
}

/**
 * Packs the files, their list of digests and its signature. `sealed` expects a signer, so it gets one that returns the finished signature.
 */
export async function archiveFiles({ files, signature }: ArchiveRequest): Promise<ReportArchive> {
  const own: readonly OutFile[] = deserialize(files);
  const bytes = packed(await sealed(own, signature && (async () => signature)), 'report.tar.gz');
  return { bytes, sha256: hash('sha256', bytes) };
}
