// SPDX-License-Identifier: Apache-2.0
// The image as a pipeline job on a mounted checkout.
import { chmodSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { field } from '../cluster/api.ts';
import { expectParts, expectSame, type Tally } from '../cluster/checks/tally.ts';
import { type Container, must } from './buildah.ts';

const ROOT = join(import.meta.dirname, '..', '..');

/** Makes a checkout as GitLab's runner does: root owns it, and everybody may write to it. */
async function checkout(folder: string): Promise<void> {
  mkdirSync(folder);
  chmodSync(folder, 0o777);
  cpSync(join(ROOT, 'examples/shop/deploy/web.yaml'), join(folder, 'web.yaml'));
  cpSync(join(ROOT, 'examples/chart'), join(folder, 'chart'), { recursive: true });
  writeFileSync(join(folder, 'map.yaml'), 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n');
  const git = ['-C', folder, '-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  for (const words of [['init'], ['add', '.'], ['commit', '--no-gpg-sign', '-m', 'first']])
    await must('git', ...git, ...words);
}

/** The script of our GitLab component, with the input `install` that deploy/README.md names for the image. */
function gitlabScript(): string {
  const text = readFileSync(join(ROOT, 'deploy/gitlab/templates/check.yml'), 'utf8');
  const script = field(parseAllDocuments(text)[1]?.toJS(), '$[[ inputs.job-name ]]', 'script');
  if (!Array.isArray(script)) throw new Error('the component has no script');
  return script.join('\n').replace('$[[ inputs.install ]]', 'countersign --version');
}

export async function pipeline(container: Container, folder: string, tally: Tally): Promise<void> {
  await checkout(folder);
  const job = ['--volume', `${folder}:/builds/shop`, '--workingdir', '/builds/shop'];
  const exits = (text: string, flags: string[], args: string[], exit: number, part: string): Promise<void> =>
    tally.check(text, async () => {
      const { code, stdout, stderr } = await container.run([...job, ...flags], args);
      expectParts('output', `${stdout}${stderr}`, [part]);
      expectSame('exit code', code, exit);
      return undefined;
    });

  await exits('check allows a good manifest', [], ['check', 'map.yaml'], 0, 'allowed: 0 failures');
  await exits('check denies a bad manifest', [], ['check', 'web.yaml'], 1, 'runs privileged');
  await exits('check renders a chart', [], ['check', 'chart'], 1, 'chart/values.yaml:3:3');
  await exits('check reports a missing file', [], ['check', 'gone.yaml'], 3, 'gone.yaml');
  const against = ['check', 'web.yaml', '--against', 'HEAD'];
  await exits("check reads the history of another user's checkout", [], against, 0, 'allowed: 0 failures');
  const stranger = ['--user', '1001:1001'];
  await exits('check runs as a user without a home', stranger, ['check', 'web.yaml'], 1, 'denied:');
  await exits('a job is not root by default', [], ['sh', '-c', 'echo "$(id -u):$(id -g)"'], 0, '65532:65532');

  await tally.check('the script of the GitLab component runs and writes its report', async () => {
    const flags = [...job, '--env', 'COUNTERSIGN_FLAGS=web.yaml'];
    const { code, stderr } = await container.run(flags, ['sh', '-ec', gitlabScript()]);
    expectSame(`exit code (${stderr})`, code, 1);
    const report = readFileSync(join(folder, 'gl-code-quality-report.json'), 'utf8');
    expectParts('report', report, ['pod.privileged', 'web.yaml']);
    return undefined;
  });
}
