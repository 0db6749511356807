// SPDX-License-Identifier: Apache-2.0
// The flags of commands that call a server.
import { type Flags, withTopic } from '../args.ts';

/** The caller's credential, and the cluster for a port-forward. A command that has one of these flags already keeps its own. */
export const SERVER_FLAGS = {
  'id-token': {
    value: 'ENV|FILE',
    help: 'id token for the server: an environment variable by its name, or a file (default: COUNTERSIGN_ID_TOKEN, or the token of GitHub Actions)',
  },
  key: {
    value: 'FILE',
    help: 'SSH key that signs the requests to the server (default: your first key that the Project lists)',
  },
  login: { value: 'browser|device', help: "identify yourself to the server with the organisation's login" },
  kubeconfig: { value: 'FILE', help: 'kubeconfig of the cluster (default: KUBECONFIG, or ~/.kube/config)' },
  context: { value: 'NAME', help: 'context of the kubeconfig (default: the current one)' },
} as const satisfies Flags;

/** The same flags below a heading of their own. */
export const ASKING_FLAGS = withTopic("the Project's server", SERVER_FLAGS);
