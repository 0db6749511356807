// SPDX-License-Identifier: Apache-2.0
// What the parts for Helm, Flux and Argo CD share: a guarded cluster, and a Git clone in which the commands of a page run.
import { copyFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { readAuditLog } from '../audit-log.ts';
import { expectSame } from '../checks/tally.ts';
import type { Approved } from '../delivery/office.ts';
import { type Scene, startScene } from '../delivery/scene.ts';
import type { PartSetting } from '../part.ts';
import { openTerminal, type Script, scriptOf, snippetOf, type Terminal } from '../script.ts';
import { startWholeCluster, type WholeCluster } from '../whole.ts';
import { createNamespace } from '../workloads.ts';
import { createRepository, type Repository } from './repository.ts';

const CHART = join(import.meta.dirname, '..', '..', '..', 'examples', 'deliver', 'chart');

/** A declared operator. The parts use this user to make objects drift. */
export const OPERATOR = 'operator';

export interface Stage {
  readonly cluster: WholeCluster;
  readonly scene: Scene;
  /** Its clone is the folder of the Project, and has the example chart in `deploy/chart`. */
  readonly repository: Repository;
  readonly script: Script;
  /** A terminal in the clone, logged in to the cluster as `deploy-job`. */
  readonly terminal: Terminal;
  /** Runs one check, with the tally of the part. */
  check(title: string, attempt: () => Promise<void>): Promise<void>;
  /** Writes the Project again, with further keys in its environment. */
  configure(keys: object): void;
  /** Replaces a text in a file of the clone. */
  edit(file: string, from: string, to: string): void;
  /** Commits the clone, has the objects that the flags name approved for that commit, and waits until the webhook knows them. */
  release(application: string, flags: readonly string[]): Promise<Approved>;
  /** The distinct requests that the webhook has denied since the last call, as `USER VERB RESOURCE/NAME`, without dry runs of `deploy-job`. */
  denials(): readonly string[];
  /** Waits until the webhook has written that all objects of a set are applied. */
  waitUntilApplied(bundle: string): Promise<void>;
}

/** Starts the stage with the Project that a page shows, runs `play`, and checks that every block of the page has run. */
export async function onStage(
  setting: PartSetting,
  page: string,
  play: (stage: Stage) => Promise<void>,
): Promise<void> {
  const { programs, directory } = setting;
  const cluster = await startWholeCluster(programs, join(directory, 'cluster'), {
    people: ['alice', 'deploy-job', OPERATOR],
    nodeGraceSeconds: 120,
  });
  try {
    await createNamespace(cluster.access, 'shop');
    const { environments } = parse(snippetOf('reference/delivery.md', 'environment'));
    const { deliverers } = parse(snippetOf(page, 'deliverers'));
    const derived = [{ user: OPERATOR, kinds: ['ConfigMap', 'apps/Deployment'] }];
    const options = {
      project: { deliverers, derived, ledger: { directory: join(directory, 'pipeline') } },
      environment: { ...environments[0], callers: 'any' },
    };
    const scene = await startScene(cluster.access, directory, options);
    try {
      const stage: Stage = {
        ...openStage(setting, cluster, scene, scriptOf(page)),
        configure: (keys) =>
          scene.office.write({ ...options, environment: { ...options.environment, ...keys } }),
      };
      stage.denials();
      await play(stage);
      await stage.check(`every block of ${page} has run`, async () =>
        expectSame('blocks that have not run', stage.script.unused(), []),
      );
    } finally {
      await scene.stop();
    }
  } finally {
    await cluster.stop();
  }
}

function openStage(
  setting: PartSetting,
  cluster: WholeCluster,
  scene: Scene,
  script: Script,
): Omit<Stage, 'configure'> {
  const { office, settings, serve } = scene;
  const inClone = (file: string): string => join(office.folder, file);
  cpSync(CHART, inClone('deploy/chart'), { recursive: true });
  writeFileSync(inClone('.gitignore'), '/*\n!/deploy\n');
  copyFileSync(join(settings.state, 'ca.crt'), inClone('ca.pem'));
  copyFileSync(join(settings.state, 'trust.json'), inClone('trust.json'));
  const repository = createRepository(dirname(office.folder), office.folder);
  const env = {
    KUBECONFIG: cluster.person('deploy-job').kubeconfig,
    COUNTERSIGN_URL: serve.url,
    ALICE_KEY: office.keyOf('alice'),
    BOB_KEY: office.keyOf('bob'),
    CAROL_KEY: office.keyOf('carol'),
  };
  let read = 0;
  return {
    ...{ cluster, scene, repository, script },
    terminal: openTerminal(setting, { cwd: office.folder, env }),
    check: (title, attempt) => setting.tally.check(title, () => attempt().then(() => undefined)),
    edit: (file, from, to) =>
      repository.write({ [file]: readFileSync(inClone(file), 'utf8').replace(from, to) }),
    release: (application, flags) =>
      scene.release([], {
        flags,
        checkFlags: ['--application', application, '--revision', repository.commit()],
      }),
    denials: () => {
      const events = readAuditLog(cluster.auditLog).slice(read);
      read += events.length;
      const denied = events
        .filter(({ message }) => message.includes('admit.countersign.dev'))
        .filter(({ user, isDryRun }) => !(isDryRun && user === 'deploy-job'))
        .map(
          ({ user, impersonated, verb, resource, name }) =>
            `${(impersonated ?? user).split(':').at(-1)} ${verb} ${resource}/${name}`,
        );
      return [...new Set(denied)].sort();
    },
    waitUntilApplied: async (bundle) => {
      await office.must('wait', bundle, '--env', 'production', '--state', settings.state, '--timeout', '3m');
    },
  };
}
