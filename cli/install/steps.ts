// SPDX-License-Identifier: Apache-2.0
// The steps of an installation: look at the cluster, say what will happen, edit the Project, start the server, wait until the webhook
// answers, and run `doctor`. Nothing is changed before the Project loads and the chart renders.
import { isDeepStrictEqual } from 'node:util';
import { AttestError } from '../../attest/index.ts';
import { orUndefined } from '../../base/error.ts';
import { oneLine } from '../../base/escape/log.ts';
import { firstFew } from '../../base/text.ts';
import { authorityChanges, authorityOf } from '../../engine/config/authority.ts';
import { type Project, readProject } from '../../engine/config/project.ts';
import { serversOf } from '../../engine/config/server.ts';
import type { PackedEvaluator } from '../../engine/evaluate/packed.ts';
import { EMPTY_LOCK } from '../../engine/policy/release/index.ts';
import { editProject } from '../../project/edit.ts';
import { findInstallation } from '../../project/installation.ts';
import { differingKeys } from '../../project/installed.ts';
import { surroundingsOf } from '../../project/surroundings.ts';
import { type Args, parseCommand } from '../args.ts';
import { doctor, runDoctor } from '../doctor/doctor.ts';
import type { ExitCode } from '../exit.ts';
import { hostOf } from '../io.ts';
import { UI_CALLBACK } from '../protect/issuers.ts';
import { showAndWrite } from '../protect/write.ts';
import { policySettings } from '../serve/serve.ts';
import { createNamespaces, isBlocked } from './cluster/objects.ts';
import { addEntries, type Entries, NO_ENTRIES, setServer } from './entries.ts';
import { projectFiles } from './files.ts';
import { NAME, type Place, type Run, type ServerKeys } from './place.ts';
import { promotionNotes } from './promotions.ts';
import { surveyCluster } from './survey/index.ts';
import { foundLines, settleEntries } from './survey/proposal.ts';
import type { Survey } from './survey/result.ts';
import { waitFor } from './wait.ts';

export async function installAt(place: Place, file: string, run: Run): Promise<ExitCode> {
  const { args, io, reader, api, cluster, uid } = run;
  const say = (lines: readonly string[]): void => io.out(lines.map((line) => `${oneLine(line)}\n`).join(''));
  if (place.keys !== undefined) refuseOtherKeys(place.keys, run);
  const doctorArgs = parseCommand(doctor, [
    `--project=${file}`,
    ...['kubeconfig', 'context'].flatMap((flag) => args.list(flag).map((value) => `--${flag}=${value}`)),
    ...(cluster === undefined ? [] : [`--cluster=${cluster}`]),
  ]);
  await loadPolicies(doctorArgs, run);
  const surroundings = { ...surroundingsOf(file, reader), filesOf: place.teamFiles };
  const [installed, removed] = [place.installed, place.removed].map((text) =>
    orUndefined(() => readProject({ name: file, bytes: Buffer.from(text ?? '') }, reader, surroundings)),
  );
  const survey = await surveyCluster(run, installed, removed);
  say([`cluster: ${api.server}`, ...foundLines(survey)]);
  const entries = await settleEntries(survey, run);

  /** Edits the Project, and prepares the server for it. */
  const prepare = async (added: Entries, keys: ServerKeys | undefined) => {
    const { project: whole } = editProject(file, () => undefined);
    const edit = editProject(file, (document) => {
      addEntries(document, whole, added);
      if (keys !== undefined)
        setServer(document, whole, { ...(cluster && { cluster }), uid, ...place.address, ...keys });
    });
    return {
      edit,
      start: await place.prepare(projectFiles(edit.after, run.found, reader), edit.project, survey),
    };
  };
  const { edit, start } = await prepare(entries, place.keys);
  say(planLines(place, survey, entries, run));
  if (installed !== undefined) {
    const [before = [], after = []] = [installed, edit.project].map(authorityOf);
    const changes = authorityChanges(before, after).map((change) => `  ${change}`);
    if (installed.digest !== edit.project.digest)
      say([
        `will: replace the Project, which the server records${changes.length === 0 ? '; people and keys stay' : ':'}`,
        ...changes,
      ]);
  }
  showAndWrite(file, edit, io);
  if (args.has('print')) return start().then(() => 0);
  const isLate = await isBlocked(createNamespaces(api, survey.missing));
  const keys = await start();
  if (isLate) await createNamespaces(api, survey.missing);
  if (keys !== undefined && (place.keys === undefined || differingKeys(keys, place.keys).length > 0)) {
    refuseOtherKeys(keys, run);
    const again = await prepare(NO_ENTRIES, keys);
    showAndWrite(file, again.edit, io);
    await again.start();
  }
  await untilAnswering(await loadPolicies(doctorArgs, run), run).catch(async (error: unknown) => {
    await place.giveUp?.();
    throw error;
  });
  say(['the webhook answers, and the Project is in force', '', 'doctor:']);
  const exit = await runDoctor(doctorArgs, io, true);
  const { project } = editProject(file, () => undefined);
  const server = serversOf(project).find((one) => one.cluster === cluster);
  say([
    '',
    ...place.directions(),
    ...promotionNotes(project, cluster, !isDeepStrictEqual(server, run.pinned)),
    ...(edit.project.login === undefined
      ? []
      : [`redirect address of the web UI, for your login provider: ${place.uiUrl}${UI_CALLBACK}`]),
    ...(exit === 0 ? [`next: commit ${file}, then run countersign deploy PATH`] : []),
  ]);
  return exit;
}

/** A changed key may be that of another server, so only a person can accept it. */
function refuseOtherKeys(keys: ServerKeys, { pinned, args }: Run): void {
  const names = pinned === undefined || args.has('new-server') ? [] : differingKeys(pinned, keys);
  if (names.length > 0)
    throw new AttestError(
      'KEY_MISMATCH',
      `the server of this cluster does not have the key of ${names.join(' and ')} in the Project`,
      {
        hint: 'restore its keys from a backup; if it is a new server, add --new-server and keep the earlier keys under "trust" for earlier records',
      },
    );
}

/** Loads the policies as the server will, so that a faulty Project never reaches the cluster. */
async function loadPolicies(
  doctorArgs: Args,
  { io }: Run,
): Promise<{ readonly parts: PackedEvaluator; readonly project: Project | undefined }> {
  const { policyLoader } = await import('../../webhook/index.ts');
  const settings = policySettings(doctorArgs, { installation: findInstallation(), hasProject: true }, io);
  const { parts, protection } = await policyLoader(settings, {
    ...hostOf(io),
    note: () => undefined,
    warn: () => undefined,
  })(EMPTY_LOCK);
  return { parts, project: protection?.found.project };
}

function planLines(
  { plan }: Place,
  { namespaces, missing }: Survey,
  { deliverers, warnings }: Entries,
  { args }: Run,
): readonly string[] {
  const [warning] = warnings;
  const denial =
    warning === undefined
      ? ''
      : `; until ${warning.denyFrom} it only warns, so have what runs approved before then`;
  return [
    plan,
    ...(missing.length === 0
      ? []
      : [
          `${args.has('print') ? 'leave it to you to create' : 'create'} the namespace ${firstFew(missing, 10)}`,
        ]),
    ...(namespaces.length === 0
      ? []
      : [`admit only approved changes in ${firstFew(namespaces, 10)}${denial}`]),
    ...deliverers.map(
      ({ name, users = [name], tools = [] }) =>
        `list ${users.join(', ')} as a deliverer with ${tools.join(' and ')}`,
    ),
  ].map((line) => `will: ${line}`);
}

/** A webhook that cannot be reached refuses every change, so this is not waited for until `--timeout`. */
const UNREACHED_MS = 30_000;
const WAITED_FOR = new Set(['cluster', 'registration', 'rules', 'reachable']);

/** Waits until the webhook's configuration is that of this Project, and a dry run has reached the server through it. */
async function untilAnswering(loaded: Awaited<ReturnType<typeof loadPolicies>>, run: Run): Promise<void> {
  const { examineCluster } = await import('../../webhook/index.ts');
  let unreached = 0;
  await waitFor(run, async () => {
    const diagnoses = await examineCluster({ ...loaded, api: run.api, name: NAME, now: run.io.now() });
    const failed = diagnoses.find(({ subject, result }) => result === 'fail' && WAITED_FOR.has(subject));
    if (failed === undefined) return { done: true };
    const { subject, message, hint } = failed;
    if (subject === 'reachable') unreached ||= run.io.now().getTime();
    const isHopeless =
      message.includes('switched off') ||
      (subject === 'reachable' && run.io.now().getTime() - unreached > UNREACHED_MS);
    const isUsual = subject !== 'reachable' && subject !== 'cluster' && !isHopeless;
    return {
      waiting: isUsual ? 'the server has not registered its webhook yet' : message,
      isHopeless,
      ...(hint && { hint }),
    };
  });
}
