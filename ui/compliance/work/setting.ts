// SPDX-License-Identifier: Apache-2.0
// The facts about a server that a thread needs to read its ledger as the commands do.

import { basename, join, resolve } from 'node:path';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import type { Host } from '../../../project/host.ts';
import type { Found } from '../../../project/project.ts';
import type { LedgerQuestion } from '../../../reports/controls/assess.ts';
import {
  type Framework,
  isFrameworkName,
  readFramework,
  shippedFrameworks,
} from '../../../reports/controls/framework.ts';
import { recentSpan } from '../../../reports/controls/period.ts';
import { givenAt } from '../../../reports/ledger/given.ts';
import type { Span } from '../../../reports/ledger/scan.ts';
import { type Scope, type Sources, sees } from '../../site/index.ts';

/** Plain values, so that they can cross to a thread. */
export interface Setting extends Pick<Sources, 'place' | 'installation' | 'registry' | 'policies'> {
  readonly found: Found | undefined;
  readonly host: Omit<Host, 'now'>;
  readonly scope: Scope;
}

export const settingOf = (
  { found, place, installation, registry, policies = [], host }: Sources,
  scope: Scope,
): Setting => ({
  found: found(),
  place,
  installation,
  policies,
  ...(registry && { registry }),
  host: { env: { ...host.env }, homeDirectory: host.homeDirectory, userId: host.userId },
  scope,
});

/** A period as a visitor states it, in milliseconds. `to` is not included. */
export interface Period {
  readonly from: number | undefined;
  readonly to: number | undefined;
}

/** The period never reaches beyond now, because a report cannot speak for the future. */
export function spanOf({ from, to = Infinity }: Period, now: Date): Span {
  const end = Math.min(to, now.getTime() + 1);
  return {
    from: from === undefined ? recentSpan(new Date(end - 1)).from : new Date(from),
    to: new Date(end),
  };
}

/** The question of a command without further flags, limited to the scope. @throws {AttestError} TRUST_UNREADABLE | TRUST_SHAPE */
export function questionOf(setting: Setting, span: Span, now: Date): Omit<LedgerQuestion, 'warn'> {
  const { found, place, installation, registry, policies = [], host, scope } = setting;
  const { trust, registries } = found?.project ?? {};
  return {
    ...{ found, place, installation, span, policies: [], served: policies },
    project: found && basename(found.directory),
    reader: openYamlReader(installation.toolchain),
    given: givenAt({ found, state: place.state, now }),
    isAsked: (environment) => sees(scope, environment),
    bundles: {
      ...{ keyId: 'default', allowed: [], plainHttp: false, privateHosts: [], ...registry },
      ...(trust && { projectTrust: trust }),
      ...(registries && { registries }),
      state: place.state,
      lock: join(found?.directory ?? '', 'countersign.lock'),
      host: { ...host, now: () => now },
    },
  };
}

/** The values of `--framework` that the pages show: the Project's `ui.frameworks`, or else all shipped frameworks. */
export const frameworksOf = ({
  found,
  installation,
}: Pick<Setting, 'found' | 'installation'>): readonly string[] =>
  found?.project.ui?.frameworks ?? shippedFrameworks(installation.policies);

/** Reads one of them. A file is relative to the Project. @throws {EngineError} INPUT_UNREADABLE | POLICY_METADATA */
export const frameworkOf = (
  source: string,
  { found, installation, reader }: Omit<LedgerQuestion, 'warn'>,
): Framework =>
  readFramework(
    isFrameworkName(source) ? source : resolve(found?.directory ?? '', source),
    installation.policies,
    reader,
  );
