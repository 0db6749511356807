// SPDX-License-Identifier: Apache-2.0
// The third-party programs of the suites, at pinned versions. They come from conda-forge, which takes seconds.
// With PROGRAMS=newest, or without micromamba, Go builds their newest versions, which takes twenty minutes for a cluster.
//   node test/cluster/programs.ts NAME…      installs programs and prints their paths
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { cachedFolder } from './cache.ts';
import { built, exitWithout, type GoProgram } from './go.ts';

interface Sources {
  /** The package on conda-forge, as `name=version`. */
  readonly conda?: string;
  readonly go?: Omit<GoProgram, 'name'>;
  /** The name of the executable, if it differs from the name in the table. */
  readonly file?: string;
}

const KUBERNETES = { conda: '1.34.3', go: '1.37.2' };

const [major, minor] = KUBERNETES.go.split('.');
const VERSION_FLAGS = Object.entries({
  gitVersion: `v${KUBERNETES.go}`,
  gitMajor: major,
  gitMinor: minor,
  gitTreeState: 'clean',
}).map(([name, value]) => `-X k8s.io/component-base/version.${name}=${value}`);

const directory = import.meta.dirname;
const kubernetes = (part: 'server' | 'client', name: string): Sources => ({
  conda: `kubernetes-${part}=${KUBERNETES.conda}`,
  go: { package: `./cmd/${name}`, directory, ldflags: VERSION_FLAGS },
});

const PROGRAMS = {
  argocd: { conda: 'argocd-cli=3.4.3' },
  conftest: { conda: 'conftest=0.68.0', go: { package: 'github.com/open-policy-agent/conftest@v0.71.1' } },
  cosign: { conda: 'cosign=3.0.4', go: { package: 'github.com/sigstore/cosign/v3/cmd/cosign@v3.1.3' } },
  etcd: { conda: 'etcd=3.4.16', go: { package: './cmd/etcd', directory } },
  flux: { conda: 'flux=2.8.8' },
  fulcio: { go: { package: 'github.com/sigstore/fulcio@v1.8.8' } },
  helm: { conda: 'kubernetes-helm=4.2.0', go: { package: 'helm.sh/helm/v4/cmd/helm', directory } },
  helm3: {
    conda: 'kubernetes-helm=3.19.0',
    go: { package: 'helm.sh/helm/v3/cmd/helm@v3.22.0' },
    file: 'helm',
  },
  helmfile: { conda: 'helmfile=1.5.2' },
  'kube-apiserver': kubernetes('server', 'kube-apiserver'),
  'kube-controller-manager': kubernetes('server', 'kube-controller-manager'),
  'kube-scheduler': kubernetes('server', 'kube-scheduler'),
  kubectl: kubernetes('client', 'kubectl'),
  kwok: { go: { package: 'sigs.k8s.io/kwok/cmd/kwok', directory } },
  opa: { conda: 'opa=1.17.0', go: { package: 'github.com/open-policy-agent/opa@v1.22.2' } },
  prometheus: { conda: 'prometheus=2.34.0' },
  regal: { conda: 'regal=0.39.0' },
  registry: { go: { package: 'github.com/google/go-containerregistry/cmd/registry@v0.20.6' } },
  'valkey-server': { conda: 'valkey-server=9.1.0' },
} satisfies Record<string, Sources>;

type Name = keyof typeof PROGRAMS;

const isName = (word: string): word is Name => Object.hasOwn(PROGRAMS, word);
const hasMicromamba = (): boolean => spawnSync('micromamba', ['--version']).status === 0;
const wantsNewest = (): boolean => process.env['PROGRAMS'] === 'newest';

/** Whether `program` returns the newest Kubernetes, and not the older one of conda-forge. */
export const isNewestKubernetes = (): boolean => wantsNewest() || !hasMicromamba();

export const kubernetesVersion = (): string => (isNewestKubernetes() ? KUBERNETES.go : KUBERNETES.conda);

/** Installs or builds a program unless the cache has it, and returns its path. Ends the process if the tool for that is missing. */
export function program(name: Name): string {
  const { conda, go, file = name }: Sources = PROGRAMS[name];
  if (go !== undefined && (conda === undefined || wantsNewest())) return built({ name: file, ...go });
  if (conda !== undefined && hasMicromamba()) return join(installed(conda), 'bin', file);
  if (go === undefined) return exitWithout('micromamba', `which installs ${conda} from conda-forge`);
  process.stderr.write(`micromamba is not installed, so ${name} is built with Go, which can take minutes\n`);
  return built({ name: file, ...go });
}

function installed(pinned: string): string {
  return cachedFolder(pinned.replace('=', '-'), (prefix) => {
    process.stderr.write(`installing ${pinned} from conda-forge …\n`);
    const words = ['create', '-y', '-q', '-p', prefix, '--override-channels', '-c', 'conda-forge', pinned];
    const { status, stdout, stderr } = spawnSync('micromamba', words, { encoding: 'utf8' });
    if (status === 0) return;
    const hint = 'if conda-forge lacks it for this machine, set PROGRAMS=newest to build with Go';
    throw new Error(`micromamba could not install ${pinned}; ${hint}\n${stdout}${stderr}`);
  });
}

if (import.meta.main) {
  const words = process.argv.slice(2);
  if (words.length === 0 || !words.every(isName)) {
    process.stderr.write(`name one or more of these programs: ${Object.keys(PROGRAMS).join(', ')}\n`);
    process.exit(2);
  }
  for (const name of words) process.stdout.write(`${program(name)}\n`);
}
