// SPDX-License-Identifier: Apache-2.0
// The table of all commands, from which the CLI dispatches and builds its overview and shell completion.
import type { CommandEntry } from './args.ts';

/** The headings of the overview, in order. Each command belongs to one of these tasks. `--help` shows only the first. */
export const TASKS = {
  start: 'everyday commands',
  clusters: 'charts and clusters',
  people: 'approvals, waivers and locks',
  records: 'records and their proofs',
  signing: 'signatures',
  policies: 'your own rules',
  terminal: 'this terminal',
} as const;

/** Every command by its name, in the order of the overview. Only the command that runs is loaded. */
export const COMMANDS: Readonly<Record<string, CommandEntry<keyof typeof TASKS>>> = {
  check: {
    task: 'start',
    summary: 'check manifests against policies',
    load: async () => (await import('./check/check.ts')).check,
  },
  protect: {
    task: 'start',
    summary: 'require approvals for changes to a namespace',
    load: async () => (await import('./protect/protect.ts')).protect,
  },
  install: {
    task: 'start',
    summary: 'put the server and the Project into a cluster',
    load: async () => (await import('./install/install.ts')).install,
  },
  deploy: {
    task: 'start',
    summary: 'ask for a change, and apply it once it is approved',
    load: async () => (await import('./deploy/deploy.ts')).deploy,
  },
  approve: {
    task: 'start',
    summary: 'approve a change, or list what waits for you',
    load: async () => (await import('./people/approve.ts')).approve,
  },
  status: {
    task: 'start',
    summary: 'show what runs, waits and needs attention',
    load: async () => (await import('./status/status.ts')).status,
  },
  explain: {
    task: 'start',
    summary: 'explain a rule, or why a change was denied',
    load: async () => (await import('./explain/explain.ts')).explain,
  },
  'verify record': {
    task: 'start',
    summary: 'check a signed record offline',
    load: async () => (await import('./verify/record.ts')).verifyRecordCommand,
  },
  init: {
    task: 'start',
    summary: 'create a Project, a key and a ledger',
    load: async () => (await import('./init/init.ts')).init,
  },
  demo: {
    task: 'start',
    summary: 'open a filled example in your browser',
    load: async () => (await import('./demo/demo.ts')).demoOf(COMMANDS),
  },
  fetch: {
    task: 'clusters',
    summary: 'download and pin remote charts and bases',
    load: async () => (await import('./fetch/fetch.ts')).fetchCommand,
  },
  render: {
    task: 'clusters',
    summary: 'print what a chart or overlay renders to',
    load: async () => (await import('./check/check.ts')).render,
  },
  wait: {
    task: 'clusters',
    summary: 'follow a change until it is applied',
    load: async () => (await import('./wait/wait.ts')).wait,
  },
  audit: {
    task: 'clusters',
    summary: 'check what already runs in a cluster',
    load: async () => (await import('./audit/audit.ts')).audit,
  },
  publish: {
    task: 'clusters',
    summary: 'send a change, a statement or the Project to clusters',
    load: async () => (await import('./publish/publish.ts')).publish,
  },
  adopt: {
    task: 'clusters',
    summary: 'propose what runs as the first set to approve',
    load: async () => (await import('./adopt/adopt.ts')).adopt,
  },
  serve: {
    task: 'clusters',
    summary: 'serve the Kubernetes webhook',
    load: async () => (await import('./serve/serve.ts')).serve,
  },
  doctor: {
    task: 'clusters',
    summary: 'examine the webhook and what it depends on',
    load: async () => (await import('./doctor/doctor.ts')).doctor,
  },
  rollout: {
    task: 'clusters',
    summary: 'show by team what deny would refuse',
    load: async () => (await import('./rollout/rollout.ts')).rollout,
  },
  reject: {
    task: 'people',
    summary: 'reject a change, whatever approvals it has',
    load: async () => (await import('./people/reject.ts')).reject,
  },
  'approvals import': {
    task: 'people',
    summary: 'import approvals from GitLab or GitHub',
    load: async () => (await import('./people/imports/approvals_import.ts')).approvalsImport,
  },
  approvers: {
    task: 'people',
    summary: 'show who can approve in an environment, and how',
    load: async () => (await import('./people/approvers.ts')).approvers,
  },
  revoke: {
    task: 'people',
    summary: 'revoke a signed statement or an approved change',
    load: async () => (await import('./people/revoke.ts')).revoke,
  },
  waive: {
    task: 'people',
    summary: 'request an exception from a rule',
    load: async () => (await import('./people/waive.ts')).waive,
  },
  waivers: {
    task: 'people',
    summary: 'list the waivers of an environment',
    load: async () => (await import('./people/waivers.ts')).waivers,
  },
  'break-glass': {
    task: 'people',
    summary: 'let denied changes through in an emergency',
    load: async () => (await import('./people/break_glass.ts')).breakGlass,
  },
  reviews: {
    task: 'people',
    summary: 'list break-glass uses that need a review',
    load: async () => (await import('./people/break_glass.ts')).reviews,
  },
  rollback: {
    task: 'people',
    summary: 'allow the return to an earlier approved change',
    load: async () => (await import('./people/orders/rollback.ts')).rollback,
  },
  reinstate: {
    task: 'people',
    summary: 'allow approved changes in a rebuilt cluster',
    load: async () => (await import('./people/orders/reinstate.ts')).reinstate,
  },
  lock: {
    task: 'people',
    summary: 'lock the artefacts of a release',
    load: async () => (await import('./people/lock.ts')).lock,
  },
  unlock: {
    task: 'people',
    summary: 'unlock artefacts of a locked release',
    load: async () => (await import('./people/lock.ts')).unlock,
  },
  'records list': {
    task: 'records',
    summary: 'list records of the ledger',
    load: async () => (await import('./records/list.ts')).recordsList,
  },
  'records show': {
    task: 'records',
    summary: 'show one record',
    load: async () => (await import('./records/show.ts')).recordsShow,
  },
  'records export': {
    task: 'records',
    summary: 'print records as Sigstore bundles or a table',
    load: async () => (await import('./records/export.ts')).recordsExport,
  },
  'records prove': {
    task: 'records',
    summary: 'prove that the newest checkpoint covers a record',
    load: async () => (await import('./records/prove.ts')).recordsProve,
  },
  'records verify': {
    task: 'records',
    summary: 'check the ledger for tampering',
    load: async () => (await import('./records/verify.ts')).recordsVerify,
  },
  'records waivers': {
    task: 'records',
    summary: 'list waivers and how often they were used',
    load: async () => (await import('./records/waivers.ts')).recordsWaivers,
  },
  'records checkpoint': {
    task: 'records',
    summary: 'print the newest checkpoint',
    load: async () => (await import('./records/checkpoints/trusted_root.ts')).recordsCheckpoint,
  },
  'records publish': {
    task: 'records',
    summary: 'publish the newest checkpoint',
    load: async () => (await import('./records/checkpoints/publish.ts')).recordsPublish,
  },
  'records trusted-root': {
    task: 'records',
    summary: 'print the keys of the ledger for verifiers',
    load: async () => (await import('./records/checkpoints/trusted_root.ts')).recordsTrustedRoot,
  },
  'records drain': {
    task: 'records',
    summary: 'add waiting records to the ledger',
    load: async () => (await import('./records/drain.ts')).recordsDrain,
  },
  'records archive': {
    task: 'records',
    summary: 'move old records to an archive',
    load: async () => (await import('./records/parts/archive.ts')).recordsArchive,
  },
  'records retain': {
    task: 'records',
    summary: 'remove records that need not be kept',
    load: async () => (await import('./records/parts/retain.ts')).recordsRetain,
  },
  'records tiles': {
    task: 'records',
    summary: 'write the log as files for a web server',
    load: async () => (await import('./records/checkpoints/tiles.ts')).recordsTiles,
  },
  'verify change': {
    task: 'records',
    summary: 'check a change bundle offline',
    load: async () => (await import('./verify/change.ts')).verifyChangeCommand,
  },
  'verify report': {
    task: 'records',
    summary: 'check a sample or an evidence pack offline',
    load: async () => (await import('./report/verify.ts')).verifyReport,
  },
  'verify delivery': {
    task: 'records',
    summary: 'check an applied status or a coverage gap offline',
    load: async () => (await import('./verify/delivery.ts')).verifyDelivery,
  },
  'verify lock': {
    task: 'records',
    summary: 'show the locks in force',
    load: async () => (await import('./people/lock.ts')).verifyLock,
  },
  'verify bundle': {
    task: 'records',
    summary: 'check who signed an artifact, by its Sigstore bundle',
    load: async () => (await import('./verify/bundle.ts')).verifyBundleCommand,
  },
  'verify image': {
    task: 'records',
    summary: 'check who signed or attested an image',
    load: async () => (await import('./verify/image.ts')).verifyImageCommand,
  },
  'report controls': {
    task: 'records',
    summary: 'show which controls of a framework are covered',
    load: async () => (await import('./report/controls/command.ts')).reportControls,
  },
  'report evidence': {
    task: 'records',
    summary: 'pack the evidence for a compliance framework',
    load: async () => (await import('./report/evidence.ts')).reportEvidence,
  },
  'report sample': {
    task: 'records',
    summary: 'draw a sample of changes for an auditor',
    load: async () => (await import('./report/sample.ts')).reportSample,
  },
  'report vsa': {
    task: 'records',
    summary: 'sign a SLSA verification summary of an allowed change',
    load: async () => (await import('./report/vsa.ts')).reportVsa,
  },
  replay: {
    task: 'records',
    summary: 'repeat recorded decisions, or try other policies on them',
    load: async () => (await import('./replay/replay.ts')).replay,
  },
  'inputs prune': {
    task: 'records',
    summary: 'delete stored inputs after their retention period',
    load: async () => (await import('./replay/prune.ts')).inputsPrune,
  },
  sign: {
    task: 'signing',
    summary: 'sign a file',
    load: async () => (await import('./sign/sign.ts')).sign,
  },
  attest: {
    task: 'signing',
    summary: 'sign an attestation about an image or a file',
    load: async () => (await import('./sign/attest.ts')).attest,
  },
  'policy build': {
    task: 'policies',
    summary: 'compile policies to WebAssembly',
    load: async () => (await import('./policy/build.ts')).policyBuild,
  },
  'policy check': {
    task: 'policies',
    summary: 'check policies strictly',
    load: async () => (await import('./policy/check.ts')).policyCheck,
  },
  'policy new': {
    task: 'policies',
    summary: 'create a rule with its tests and its page',
    load: async () => (await import('./policy/new/new.ts')).policyNew,
  },
  'policy test': {
    task: 'policies',
    summary: 'run the tests of policies',
    load: async () => (await import('./policy/test.ts')).policyTest,
  },
  'policy lint': {
    task: 'policies',
    summary: 'find likely mistakes in rules',
    load: async () => (await import('./policy/lint/lint.ts')).policyLint,
  },
  'policy doc': {
    task: 'policies',
    summary: 'write pages and a site about rules',
    load: async () => (await import('./policy/doc/doc.ts')).policyDoc,
  },
  'policy editor': {
    task: 'policies',
    summary: 'prepare a folder for editors that use Regal',
    load: async () => (await import('./policy/editor.ts')).policyEditor,
  },
  'policy fmt': {
    task: 'policies',
    summary: 'format Rego files as OPA does',
    load: async () => (await import('./policy/fmt.ts')).policyFmt,
  },
  'policy eval': {
    task: 'policies',
    summary: 'evaluate a query and explain the result',
    load: async () => (await import('./policy/eval.ts')).policyEval,
  },
  'policy packs': {
    task: 'policies',
    summary: 'list the shipped packs of rules',
    load: async () => (await import('./policy/packs.ts')).policyPacks,
  },
  'policy inspect': {
    task: 'policies',
    summary: 'list packages and rules of Rego files',
    load: async () => (await import('./policy/inspect.ts')).policyInspect,
  },
  'policy deps': {
    task: 'policies',
    summary: 'list the documents that a query reads',
    load: async () => (await import('./policy/deps.ts')).policyDeps,
  },
  'policy bench': {
    task: 'policies',
    summary: 'measure how fast a policy decides',
    load: async () => (await import('./policy/bench.ts')).policyBench,
  },
  'policy sign': {
    task: 'policies',
    summary: 'sign a policy bundle as a release',
    load: async () => (await import('./policy/sign.ts')).policySign,
  },
  'policy push': {
    task: 'policies',
    summary: 'push a policy bundle to a registry',
    load: async () => (await import('./policy/push.ts')).policyPush,
  },
  'policy pull': {
    task: 'policies',
    summary: 'pull a policy bundle from a registry',
    load: async () => (await import('./policy/pull.ts')).policyPull,
  },
  completion: {
    task: 'terminal',
    summary: 'complete commands, flags and files in your shell',
    load: async () => (await import('./completion/completion.ts')).completionOf(COMMANDS),
  },
};

/** The name of the command at the front of a command line, of one word or two. It need not exist. */
export function nameOf([first = '', second]: readonly string[]): string {
  return second !== undefined && Object.hasOwn(COMMANDS, `${first} ${second}`) ? `${first} ${second}` : first;
}

/** The commands that share this first word, such as `policy`. */
export const familyOf = (word: string): readonly string[] =>
  Object.keys(COMMANDS).filter((name) => name.startsWith(`${word} `));
