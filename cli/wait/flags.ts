// SPDX-License-Identifier: Apache-2.0
// The flags of `countersign wait`.
import { durationMs } from '../../engine/config/delivery.ts';
import { type Args, excluding, type Flags, needing, withTopic } from '../args.ts';
import { UsageError } from '../exit.ts';
import { POSTGRES_FLAG } from '../flags/ledger.ts';
import { SERVER_FLAGS } from '../server/flags.ts';

export const WAIT_FLAGS: Flags = {
  env: { value: 'NAME', help: 'environment that the change is for' },
  project: { value: 'FILE', help: 'the Project (default countersign.yaml in this folder, if there is one)' },
  cluster: { value: 'NAME', help: 'cluster to wait for (default: the cluster of --env in the Project)' },
  ready: { help: 'also wait until the workloads are available with the approved images' },
  timeout: { value: 'DURATION', help: 'how long to wait, such as 90s or 1h (default 15m); 0s looks once' },
  grace: {
    value: 'DURATION',
    help: 'how long a denial or failure may last before it ends the wait (default 1m)',
  },
  format: {
    value: 'NAME[=FILE]',
    multiple: true,
    help: 'text (default), json or junit, to standard output or to a file',
  },
  ...withTopic('statements of the webhook', {
    server: {
      value: 'URL',
      help: 'https URL of the webhook, which is asked for its statements (default: the server of the Project)',
    },
    'server-ca': { value: 'FILE', needs: ['server'], help: 'CA certificates (PEM) that prove the server' },
    ...SERVER_FLAGS,
    ...excluding('server', {
      state: {
        value: 'DIR',
        help: "folder of the webhook's ledger (default the Project's ledger, or .countersign)",
      },
      ...POSTGRES_FLAG,
    }),
    trust: {
      value: 'FILE',
      help: "the webhook's keys and logs (default: trust.json beside the ledger, or trust of the Project)",
    },
  }),
  ...withTopic('Flux and Argo CD', {
    flux: {
      value: 'KIND/NAMESPACE/NAME',
      multiple: true,
      help: 'Kustomization or HelmRelease that applies the change',
    },
    'argo-cd': { value: 'NAMESPACE/NAME', multiple: true, help: 'Application that applies the change' },
    ...needing(['flux', 'argo-cd'], {
      revision: {
        value: 'REVISION',
        help: 'commit, digest or chart version to wait for (default: the revision in the record)',
      },
      'read-only': { help: 'only read the status, and do not ask for a reconciliation' },
    }),
    receiver: {
      value: 'URL',
      needs: ['receiver-secret'],
      help: 'Receiver of Flux (generic-hmac) that is called once the change bundle is verified as approved',
    },
    'receiver-secret': {
      value: 'NAME',
      needs: ['receiver'],
      help: 'environment variable or file with the token of the Receiver',
    },
  }),
};

/** The milliseconds of a duration flag. @throws {UsageError} */
export function durationOf(args: Args, flag: string, usual: string): number {
  const text = args.text(flag) ?? usual;
  if (/^\d{1,6}[smhd]$/.test(text)) return durationMs(text);
  throw new UsageError(
    `--${flag} ${JSON.stringify(text)} is not a duration`,
    `for example --${flag} ${usual} (units are s, m, h and d)`,
  );
}
