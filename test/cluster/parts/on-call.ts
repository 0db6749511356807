// SPDX-License-Identifier: Apache-2.0
// People work at night in a protected namespace with real kubectl: the acts of `onCall`, and a break-glass for one user.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { field, must } from '../api.ts';
import { startScene } from '../delivery/scene.ts';
import { baseline, pod, STDIN_RULE } from '../healing/objects.ts';
import { doActs, refuseOthers } from '../on-call/acts.ts';
import { breakGlassForOne } from '../on-call/glass.ts';
import { objectsWith, ROLLOUTS } from '../on-call/objects.ts';
import { openShift } from '../on-call/shift.ts';
import type { PartSetting } from '../part.ts';
import { snippetOf } from '../script.ts';
import { startWholeCluster } from '../whole.ts';
import { createNamespace, waitUntilReady } from '../workloads.ts';

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const stops: (() => unknown)[] = [];
  try {
    const { access, stop } = await startWholeCluster(programs, join(directory, 'cluster'));
    stops.push(stop);
    await Promise.all(['shop', 'till'].map((name) => createNamespace(access, name)));
    await must(access, 'POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', ROLLOUTS);
    await must(access, 'POST', '/api/v1/namespaces/till/pods', pod('till', []));
    mkdirSync(join(directory, 'project', 'policy'), { recursive: true });
    writeFileSync(join(directory, 'project', 'policy', 'stdin.rego'), STDIN_RULE);
    const onCall = field(parse(snippetOf('guides/waivers.md', 'on-call')), 'environments', 0, 'onCall');
    const scene = await startScene(access, directory, {
      project: {
        customKinds: [{ group: 'argoproj.io', kind: 'Rollout', scope: 'Namespaced' }],
        policies: [{ path: 'policy' }],
        onCall: [{ users: ['cleo'], may: ['label-pod'] }],
      },
      environment: { onCall },
      others: [
        {
          name: 'till',
          tier: 'production',
          namespaces: ['till'],
          packs: [baseline()],
          require: ['record'],
          onCall,
        },
      ],
    });
    stops.push(scene.stop);
    const shift = openShift({ tally, access, scene });
    await shift.deliver(objectsWith(1));
    for (const name of ['web', 'search'])
      await waitUntilReady(access, { kind: 'Deployment', namespace: 'shop', name });
    await refuseOthers(shift);
    await doActs(shift);
    await breakGlassForOne(shift);
  } finally {
    for (const stop of stops.reverse()) await stop();
  }
}
