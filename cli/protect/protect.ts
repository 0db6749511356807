// SPDX-License-Identifier: Apache-2.0
// `countersign protect`: creates or edits the Project, so that changes to some namespaces need approvals.
// members.ts parses the lists, plan.ts computes the new settings, review.ts examines them, and patch.ts carries them into the file.
import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { orUndefined } from '../../base/error.ts';
import { oneLine } from '../../base/escape/log.ts';
import { environmentOfNamespace } from '../../engine/config/namespaces.ts';
import { environmentNamed, type Project } from '../../engine/config/project.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { editProject, type ProjectEdit } from '../../project/edit.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject, isThere, type LoadedProject, PROJECT_FILE } from '../../project/project.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { hostOf, type Io } from '../io.ts';
import { forgeNamed } from './hosts.ts';
import { redirectLines } from './issuers.ts';
import { withoutLeavers, withReturners } from './leavers.ts';
import { parseMembers } from './members.ts';
import { patchDocument } from './patch.ts';
import { type Protection, plan } from './plan.ts';
import { refuseUnusable, warnOfJobs, warnOfOverlaps, warnOfSettings } from './review.ts';
import type { Settings } from './roles.ts';
import { ROLE } from './roles.ts';
import { nextLine, summaryLines } from './summary.ts';
import { showAndWrite } from './write.ts';

export const protect: Command = {
  name: 'protect',
  summary:
    'Requires approvals for each change to some namespaces. Creates or edits countersign.yaml, and shows the difference.',
  positionals: 'NAMESPACE…',
  details: [
    'PEOPLE is a list with commas. gitlab:bob, github:bob and gitlab.example.com:bob fetch the SSH keys of an account once and pin them.',
    'bob=bob.pub reads a file, and bob alone is a person or group that the Project has. With a login, bob@shop.example, bob=login:SUBJECT and group:sre work too.',
    'NAME= before an entry sets the name of the person, and entries with the same name are one person.',
    'GITLAB_HOST or GH_HOST chooses your own forge, and GITLAB_TOKEN, GH_TOKEN or GH_ENTERPRISE_TOKEN gives a token for it.',
    'Run it again to change the lists. It touches no cluster: countersign install puts the Project in force.',
  ].join('\n'),
  flags: {
    approvers: {
      value: 'PEOPLE',
      multiple: true,
      help: 'who approves changes, such as gitlab:bob,gitlab:carol',
    },
    need: {
      value: 'N',
      help: 'how many approvals a change needs (default: as before); nobody approves their own change',
    },
    deployers: {
      value: 'PEOPLE',
      multiple: true,
      help: 'who may ask for changes, also the jobs of a project such as gitlab:shop/web (default: the present deployers, or you)',
    },
    login: {
      value: 'URL',
      needs: ['client-id'],
      help: "the issuer of your organisation's login (OpenID Connect)",
    },
    'client-id': {
      value: 'ID',
      needs: ['login'],
      help: 'the client that is registered for Countersign there',
    },
    env: {
      value: 'NAME',
      help: 'the environment to edit or create (default: the one that has the namespace, or a new one)',
    },
    'refresh-keys': {
      help: 'fetch the keys of the named accounts again, and drop those that they have removed',
    },
    project: { value: 'FILE', help: 'the Project to create or edit (default countersign.yaml)' },
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const file = args.text('project') ?? PROJECT_FILE;
  const { stated, text, found } = read(file);
  const wanted = protectionOf(args, found.project, io);
  refuseResolved(found.project, stated, wanted);
  const { name, ...planned } = await plan(stated, wanted, io);
  const environment = environmentNamed(planned.settings, name);
  refuseUnusable(planned.settings, environment);
  const after = withReturners(planned.settings, environment);
  const kept = await withoutLeavers({ before: stated, after, found }, environment, io);
  // A webhook that already runs relies on the default, which denies.
  const isInForce = stated.server !== undefined || stated.recordSources !== undefined;
  const settings: Settings = isInForce ? kept : { unmapped: 'warn', ...kept };
  const edit = edited(file, stated, settings);
  showAndWrite(file, { before: text, after: edit.after }, io);
  if (edit.after !== text) {
    warnOfUnmapped(stated, edit.project, io);
    warnOfOverlaps({ before: stated, after }, environment, wanted.namespaces, hostOf(io));
    warnOfSettings(environment, wanted.namespaces, hostOf(io));
  }
  warnOfJobs(settings, environment, hostOf(io));
  const lines = [
    ...summaryLines(settings, environment),
    ...(wanted.login === undefined ? [] : ['', ...redirectLines(settings)]),
    '',
    nextLine(settings, environment, args.text('project')),
  ];
  io.out(`${lines.map(oneLine).join('\n')}\n`);
  return 0;
}

/** The Project of a file, or an empty one. `stated` has its values as they are written, without what they stand for. */
function read(file: string): {
  readonly stated: Settings;
  readonly text: string;
  readonly found: LoadedProject;
} {
  let values: Partial<Settings> = {};
  // `editProject` has validated the document.
  const { before, project } = editProject(file, (document) => {
    values = document.toJS();
  });
  const loaded = isThere(file) ? findProject(file, openYamlReader(findInstallation().toolchain)) : undefined;
  return {
    stated: { ...values, environments: values.environments ?? [] },
    text: before,
    found: loaded ?? { project, directory: dirname(resolve(file)) },
  };
}

/** With teams or minimums, only an entry that lists the namespaces itself is edited. A new entry could leave the minimums of the old. */
function refuseResolved(project: Project, stated: Settings, { namespaces, environment }: Protection): void {
  if (project.teamFiles === undefined) return;
  const written = (name: string) => stated.environments.find((one) => one.name === name);
  const owner =
    project.environments.find(({ name }) => name === environment && written(name) === undefined) ??
    namespaces
      .flatMap((namespace) => {
        const found = environmentOfNamespace(project, namespace);
        return found === undefined || written(found.name)?.namespaces?.includes(namespace) ? [] : [found];
      })
      .at(0);
  if (owner !== undefined)
    throw new UsageError(
      `environment ${JSON.stringify(owner.name)} shares its entry with other teams or namespaces, so protect does not edit it`,
      "write require, approvals and deployers into its team's file or a minimum; countersign render countersign.yaml shows the lines",
    );
}

/** @throws {UsageError} if anchors of YAML carry the edit to other settings, or keep it from its own */
function edited(file: string, before: Settings, after: Settings): ProjectEdit {
  return editProject(file, (document) => {
    patchDocument(document, before, after);
    if (
      !isDeepStrictEqual(
        orUndefined(() => document.toJS()),
        after,
      )
    )
      throw new UsageError(
        `${JSON.stringify(file)} shares a setting that must change through a YAML anchor`,
        'write out the values of this environment and its people in place of the aliases, and run the command again',
      );
  });
}

const NAMESPACE =
  /^(?:[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?|(?:[a-z0-9][-a-z0-9]*)?\*(?:[-a-z0-9]*[a-z0-9])?)$/;
const EXAMPLE = 'for example: countersign protect shop --approvers gitlab:bob,gitlab:carol --need 2';

function protectionOf(args: Args, { forges = [], environments }: Project, io: Io): Protection {
  const namespaces = [...new Set(args.positionals.flatMap((one) => one.split(',')))];
  if (namespaces.length === 0) throw new UsageError('no namespace is given', EXAMPLE);
  const malformed = namespaces.find((one) => !NAMESPACE.test(one));
  if (malformed !== undefined)
    throw new UsageError(
      `${JSON.stringify(malformed)} is not the name of a namespace`,
      `separate people with commas and without spaces; ${EXAMPLE}`,
    );
  if (namespaces.includes('kube-system'))
    throw new UsageError(
      'the webhook never evaluates kube-system, so that a cluster can recover',
      'leave it out',
    );
  if (!args.has('approvers')) throw new UsageError('--approvers is missing', EXAMPLE);
  const present = environments.find(
    (one) =>
      namespaces.every((name) => one.namespaces?.includes(name)) &&
      (args.text('env') ?? one.name) === one.name,
  );
  const need = args.text('need') ?? present?.approvals?.find(({ role }) => role === ROLE)?.count.toString();
  if (need === undefined) throw new UsageError('--need is missing', EXAMPLE);
  if (!/^[1-9]\d?$/.test(need))
    throw new UsageError(`--need ${JSON.stringify(need)} must be a number from 1 to 99`, EXAMPLE);
  const members = (flag: string) =>
    parseMembers(args.list(flag), (prefix) => forgeNamed(prefix, io.env, forges));
  const [url, clientId] = [args.text('login'), args.text('client-id')];
  return {
    namespaces,
    environment: args.text('env'),
    approvers: members('approvers'),
    need: Number(need),
    deployers: members('deployers'),
    login: url === undefined || clientId === undefined ? undefined : { url, clientId },
    isRefresh: args.has('refresh-keys'),
  };
}

function warnOfUnmapped(stated: Settings, { unmapped }: Project, io: Io): void {
  const { warn, note } = hostOf(io);
  if (unmapped === 'deny')
    warn(
      'the Project denies changes in every namespace that has no environment, and protect does not loosen that',
      'write unmapped: warn into the Project to leave other namespaces alone',
    );
  else if (stated.unmapped === undefined && stated.environments.length > 0)
    note(
      'unmapped is now warn in place of the default deny, so namespaces without an environment are left alone',
    );
}
