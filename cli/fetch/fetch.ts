// SPDX-License-Identifier: Apache-2.0
// `countersign fetch`: downloads what a repository refers to, and pins it. cli/inputs/fetching.ts has the loop, which `--fetch` uses too.
import { oneLine } from '../../base/escape/log.ts';
import { plural } from '../../base/text.ts';
import { EngineError } from '../../engine/error.ts';
import type { UncheckedPart } from '../../engine/evaluate/decide/parts.ts';
import { addressOf, type FindRemote } from '../../engine/render/remote.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, reportError } from '../exit.ts';
import { BUNDLE_FLAGS, REGISTRY_FLAGS } from '../flags/bundles.ts';
import { environmentOf } from '../flags/project.ts';
import { isExcludedBy, SEARCH_FLAGS } from '../flags/search.ts';
import { openFetching } from '../inputs/fetching.ts';
import { readInputs } from '../inputs/render.ts';
import { RENDER_FLAGS } from '../inputs/render_flags.ts';
import { hostOf, type Io } from '../io.ts';

export const fetchCommand: Command = {
  name: 'fetch',
  summary:
    'Downloads the remote charts, bases and sources that files refer to, and pins them in countersign.lock.',
  positionals: '[PATH]…',
  details: [
    'PATH is what check takes. Without one, this folder is read for each environment, and pins that nothing uses are removed.',
    'Commit countersign.lock. A job can save the cache, which is in $COUNTERSIGN_CACHE, or else in ~/.cache/countersign.',
    'Exit code: 0 everything is fetched, 3 something is not.',
  ].join('\n'),
  flags: {
    update: { help: 'resolve ranges of versions, branches and other moving references again' },
    env: { value: 'NAME', help: 'fetch only for this environment of the Project' },
    project: {
      value: 'FILE',
      help: 'the Project (default countersign.yaml in this folder, if there is one)',
    },
    exclude: SEARCH_FLAGS.exclude,
    repo: RENDER_FLAGS.repo,
    version: RENDER_FLAGS.version,
    root: RENDER_FLAGS.root,
    ...(BUNDLE_FLAGS['lock'] && { lock: BUNDLE_FLAGS['lock'] }),
    ...REGISTRY_FLAGS,
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const installation = findInstallation();
  const reader = openYamlReader(installation.toolchain);
  const found = findProject(args.text('project'), reader);
  const opened = openFetching({ args, io, found, isWanted: true });
  // The last answer for each remote. A failure counts even if its part hides it, such as a chart's bare defaults.
  const answers = new Map<string, EngineError | undefined>();
  const find: FindRemote = (remote, at) => {
    try {
      const fetched = opened.find(remote, at);
      answers.set(addressOf(remote), undefined);
      return fetched;
    } catch (error) {
      if (error instanceof EngineError) answers.set(addressOf(remote), error);
      throw error;
    }
  };
  const named: typeof opened.named = async (chart) => {
    const fetched = await opened.named(chart);
    answers.set(addressOf(chart), undefined);
    return fetched;
  };
  const environments = args.has('env')
    ? [environmentOf(args, found?.project)]
    : [undefined, ...(found?.project.environments ?? [])];
  const options = {
    ...{ installation, reader, mayLack: true, mayCache: true, folder: '.' },
    fetching: { ...opened, find, named },
    isExcluded: isExcludedBy(args, found, io),
  };
  const unread: EngineError[] = [];
  const lacking = new Map<string, UncheckedPart>();
  for (const environment of environments)
    await readInputs(args, io, { ...options, environment }).then(
      ({ searched, unchecked = [] }) => {
        unread.push(...(searched?.unread ?? []));
        for (const one of unchecked) lacking.set(one.part, one);
      },
      (error: unknown) => {
        if (!(error instanceof EngineError) || answers.size === 0) throw error;
        unread.push(error);
      },
    );
  const failures = [...answers.values()].filter((error) => error !== undefined);
  for (const error of failures) reportError(error, io);
  // A part that cannot be rendered may refer to more, so its pins must stay.
  const hidden = new Set(
    unread.flatMap(({ code, location }) => (REMOTE.test(code) ? [] : (location?.file ?? []))),
  );
  if (hidden.size > 0)
    io.err(
      `warning: ${plural(hidden.size, 'part')} cannot be rendered and may refer to more; countersign check says why\n`,
    );
  if (answers.size === 0)
    for (const { part, reason, remedy } of lacking.values())
      hostOf(io).warn(`${part} is not fetched: ${reason}`, remedy);
  const isWhole = args.positionals.length === 0 && !args.has('env') && !args.has('exclude');
  const { lock, added, removed } = opened.finish({ prune: isWhole && unread.length + failures.length === 0 });
  const change =
    added + removed === 0 ? 'is unchanged' : `has ${added} new and ${removed} removed pins: commit it`;
  io.out(
    answers.size + removed === 0
      ? `nothing to fetch${lacking.size === 0 ? ': no file refers to a remote chart, base or source' : ''}\n`
      : `${answers.size - failures.length} of ${plural(answers.size, 'remote')} fetched; ${oneLine(lock)} ${change}\n`,
  );
  return failures.length === 0 ? 0 : 3;
}

const REMOTE = /^RENDER_(?:REMOTE|FETCH|DIGEST)$/;
