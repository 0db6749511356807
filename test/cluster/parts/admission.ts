// SPDX-License-Identifier: Apache-2.0
// An API server without controllers asks a webhook that was registered by hand.
import { join } from 'node:path';
import { ownWrites, registration, services, writes } from '../checks/admission.ts';
import { audit } from '../checks/audit.ts';
import { images } from '../checks/images.ts';
import { crowd, drain, outage } from '../checks/outage.ts';
import { records } from '../checks/records.ts';
import { roles } from '../checks/roles.ts';
import { startControlPlane } from '../control-plane.ts';
import type { PartSetting } from '../part.ts';
import { serveSettings, startServe } from '../serve.ts';

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const plane = await startControlPlane(programs, join(directory, 'control-plane'));
  const settings = await serveSettings(directory);
  const { cosign, registry } = programs;
  const scene = { plane, settings, tally, cosign, registry };
  const serve = await startServe(settings, 'first');
  await registration(scene);
  await writes(scene);
  await services(scene);
  await roles(scene);
  await ownWrites(scene, 'up');
  const again = await outage(scene, serve);
  await crowd(scene);
  await drain(scene, again);
  await records(scene);
  await audit(scene);
  await images(scene);
  await plane.apiServer.stop('SIGTERM');
  await plane.etcd.stop('SIGTERM');
}
