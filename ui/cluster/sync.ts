// SPDX-License-Identifier: Apache-2.0
// Maps the status of a Flux or Argo CD object to one of six "sync" states, which say how far the tool has got in applying its source. The
// web UI shows both tools alike, with the states of GitLab's environment page.
import { at, listAt, textAt } from '../../base/json/fields.ts';
import { argoCdProgress } from '../../engine/delivery/gitops/progress/argo_cd.ts';
import { fluxProgress } from '../../engine/delivery/gitops/progress/flux.ts';
import type { Progress } from '../../engine/delivery/gitops/progress/progress.ts';
import { safeMessage } from './messages.ts';

export type SyncState = 'reconciling' | 'reconciled' | 'stalled' | 'failed' | 'suspended' | 'unknown';

export interface Sync {
  readonly state: SyncState;
  readonly message: string;
}

/** Translates the result of `fluxProgress` and `argoCdProgress`. `denied` means that an admission webhook refused an object. */
const STATES: Readonly<Record<Progress['state'], SyncState>> = {
  applied: 'reconciled',
  admitted: 'reconciling',
  waiting: 'reconciling',
  denied: 'failed',
  partial: 'failed',
  failed: 'failed',
};

const sync = (state: SyncState, message: string): Sync => ({ state, message: safeMessage(message) });

/** The state of a Kustomization or a HelmRelease. Flux sets `Ready=False` together with `Stalled`, so `Stalled` is looked at first. */
export function fluxSync(object: unknown): Sync {
  if (at(object, 'spec', 'suspend') === true) return sync('suspended', 'flux resume starts it again');
  const [ready, stalled, reconciling] = ['Ready', 'Stalled', 'Reconciling'].map((type) =>
    listAt(object, 'status', 'conditions').find((one) => at(one, 'type') === type),
  );
  // `undefined` asks for the progress with any revision, instead of a particular one.
  const { state, message } = fluxProgress(object, undefined);
  if (at(stalled, 'status') === 'True')
    return sync('stalled', state === 'denied' ? message : (textAt(stalled, 'message') ?? message));
  if (STATES[state] === 'failed') return sync('failed', message);
  if (at(reconciling, 'status') === 'True')
    return sync('reconciling', textAt(reconciling, 'message') ?? message);
  if (ready === undefined) return sync('unknown', 'Flux has reported no status');
  const isUnclear = at(ready, 'status') === 'Unknown' && at(ready, 'reason') !== 'Progressing';
  return sync(isUnclear ? 'unknown' : STATES[state], message);
}

/** The state of an Application. One that is out of sync, and that only a person can sync, is stalled. */
export function argoCdSync(application: unknown): Sync {
  const [automated, status] = [at(application, 'spec', 'syncPolicy', 'automated'), at(application, 'status')];
  const [compared, health] = [textAt(status, 'sync', 'status'), textAt(status, 'health', 'status')];
  if (at(application, 'metadata', 'annotations', 'argocd.argoproj.io/skip-reconcile') === 'true')
    return sync('suspended', 'the annotation argocd.argoproj.io/skip-reconcile is set');
  // As for Flux, any revision counts. The field `operation` is set while a sync is requested or running.
  const { state, message } = argoCdProgress(application, undefined);
  if (STATES[state] === 'failed' || at(application, 'operation') !== undefined)
    return sync(STATES[state], message);
  if (health === 'Suspended') return sync('suspended', message);
  if (state === 'applied') return sync('reconciled', message);
  if (compared === 'OutOfSync' && at(automated, 'enabled') === false)
    return sync('suspended', `${message}, and automatic syncs are switched off`);
  if (compared === 'OutOfSync' && automated === undefined)
    return sync('stalled', `${message}, and needs a manual sync`);
  const isKnown = compared === 'OutOfSync' || (compared === 'Synced' && (health ?? 'Unknown') !== 'Unknown');
  return sync(isKnown ? 'reconciling' : 'unknown', message);
}
