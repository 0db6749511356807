// SPDX-License-Identifier: Apache-2.0
// The flags of `countersign deploy`, and the application that they name.
import { basename, resolve } from 'node:path';
import { APPLICATION } from '../../engine/evaluate/metadata.ts';
import { type Args, excluding, type Flags, needing, withTopic } from '../args.ts';
import { inInstance, statedHeading } from '../check/change.ts';
import { UsageError } from '../exit.ts';
import { REGISTRY_FLAGS } from '../flags/bundles.ts';
import { FAIL_ON_FLAG } from '../flags/fail_on.ts';
import { FILE_FLAG } from '../flags/file.ts';
import { LAYOUT_FLAGS } from '../flags/layout.ts';
import { SEARCH_FLAGS } from '../flags/search.ts';
import { DELETE_FLAG } from '../inputs/deletes.ts';
import { namedChart } from '../inputs/named_chart.ts';
import { RENDER_FLAGS } from '../inputs/render_flags.ts';
import { SERVER_FLAGS } from '../server/flags.ts';

/** The value of `--rollback` when it stands alone. */
export const PREVIOUS = 'previous';

export const DEPLOY_FLAGS: Flags = {
  ...FILE_FLAG,
  env: { value: 'NAME', help: 'environment to deploy to (default: the only protected one)' },
  project: { value: 'FILE', help: 'the Project (default countersign.yaml in this folder)' },
  application: {
    value: 'NAME',
    help: 'application that the objects belong to (default: the release, else the name of PATH)',
  },
  reason: { value: 'TEXT', help: 'tells the approvers why the change is needed' },
  ...excluding('rollback', {
    ticket: { value: 'TEXT', help: 'ticket that the approvers see with the change' },
    revision: {
      value: 'TEXT',
      help: 'commit or version that approvers sign with the objects (default: the commit of the job or of the Git checkout)',
    },
    author: {
      value: 'NAME',
      multiple: true,
      help: 'person who wrote the change; their approval never counts',
    },
    remove: { help: 'delete the application, with the same approvals as any change' },
  }),
  'no-wait': { help: 'end with exit code 7 while the change waits; the same command continues later' },
  rollback: {
    value: 'ID',
    bare: PREVIOUS,
    help: 'return to the previous change, without approvals or a soak, also in a freeze; after a rollback, only --rollback=ID goes back further',
  },
  timeout: {
    value: 'DURATION',
    help: 'how long to wait for the release (default 1h, after a soak or freeze that ends within a day), and then for ready workloads (default 15m)',
  },
  bundle: {
    value: 'DIR|FILE.tar.gz',
    help: 'where to write the record with its objects and approvals (default .countersign/deployed/ID, which Git ignores)',
  },
  format: {
    alias: 'output',
    value: 'NAME[=FILE]',
    multiple: true,
    help: 'text (default), json for the result, or another format of check for the findings, such as sarif=FILE',
  },
  ...LAYOUT_FLAGS,
  exclude: SEARCH_FLAGS.exclude,
  ...excluding('rollback', { ...FAIL_ON_FLAG, ...excluding('remove', DELETE_FLAG) }),
  ...withTopic('Flux and Argo CD', {
    gitops: { help: 'apply nothing: wake Flux or Argo CD after the approvals, and follow it' },
    ...needing(['gitops'], {
      flux: {
        value: 'KIND/NAMESPACE/NAME',
        multiple: true,
        help: 'Kustomization or HelmRelease that applies the change (default: found in the cluster)',
      },
      'argo-cd': {
        value: 'NAMESPACE/NAME',
        multiple: true,
        help: 'Application that applies the change (default: found in the cluster)',
      },
    }),
  }),
  ...withTopic('charts, overlays and GitOps sources', {
    ...RENDER_FLAGS,
    ...REGISTRY_FLAGS,
    release: { value: 'NAME', help: 'name of the Helm release (default: the application)' },
    namespace: {
      ...RENDER_FLAGS.namespace,
      help: "namespace of the release and of objects that name none (default: the environment's only namespace)",
    },
  }),
  ...withTopic('the server and the cluster', SERVER_FLAGS),
};

/** Whether the command line asks for a rollback and leaves the application open. */
export const isBareRollback = (args: Args): boolean =>
  args.has('rollback') && args.positionals.length === 0 && !['application', 'release', 'from'].some(args.has);

/** `--application`, else the release, else the name of the only path. @throws {UsageError} */
export function applicationOf(args: Args): string {
  const [path, second] = [...args.positionals, ...args.list('from')];
  const ofPath =
    path === undefined || path === '-' || second !== undefined
      ? undefined
      : (namedChart(path, args)?.name ??
        basename(resolve(path)).replace(/(?:-v?\d+\.\d+\.\d+.*)?\.tgz$|\.(?:ya?ml|json)$/, ''));
  const name = statedHeading(args).application ?? args.text('release') ?? ofPath;
  if (name !== undefined && APPLICATION.test(inInstance(args, name))) return inInstance(args, name);
  throw new UsageError(
    'the application needs a name',
    'name one chart, folder or file, as in countersign deploy PATH, or add --application NAME',
  );
}

/** The name of an application in the cluster, such as that of its release: `web` for `42/web` in `review/*`. */
export const nameInCluster = (run: {
  readonly environment: { readonly name: string };
  readonly application: string;
}): string =>
  run.environment.name.endsWith('/*') ? run.application.replace(/^[^/]*\//, '') : run.application;
