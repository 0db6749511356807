// SPDX-License-Identifier: Apache-2.0
// Runs OpenSSH's programs: `ssh-add` lists the keys of the agent, and `ssh-keygen` signs. So agents and hardware keys work as they do for Git.
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AttestError } from '../../attest/error.ts';
import { parseSshKey, type SshKey, unarmour, verifySshSignature } from '../../attest/ssh/index.ts';
import { codeOf, orUndefined, whyOf } from '../../base/error.ts';
import type { Io } from '../io.ts';

/** The time limit is long, because a person may have to touch a key or confirm its use. */
const TIMEOUT_MS = 2 * 60_000;

interface RunOptions {
  readonly env: Io['env'];
  readonly input?: string;
  /** Takes the terminal away from the program. It then reads a passphrase from `input`, and never waits for a person. */
  readonly detached?: boolean;
}

interface RunResult {
  readonly status: number | null;
  readonly out: string;
  readonly err: string;
}

/** Rejects if the program cannot be started. */
function run(program: string, args: readonly string[], options: RunOptions): Promise<RunResult> {
  const { env, input = '', detached = false } = options;
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { env, detached, timeout: TIMEOUT_MS });
    let [out, err] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (text: string) => (out += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (err += text));
    // A program that needs no passphrase may end before it has read its input.
    child.stdin.on('error', () => undefined).end(input);
    child.on('error', reject).on('close', (status) => resolve({ status, out, err }));
  });
}

/** The usable keys of the agent. There are none if no agent runs. */
export async function agentKeys({ env }: Pick<Io, 'env'>): Promise<readonly SshKey[]> {
  const listed = await run('ssh-add', ['-L'], { env }).catch(() => undefined);
  const lines = listed?.status === 0 ? listed.out.split('\n') : [];
  return lines.flatMap((line) => orUndefined(() => parseSshKey(line)) ?? []);
}

/** A key of this user, and where its private half is. */
export interface LocalSshKey {
  readonly key: SshKey;
  /** The file of the private key. Absent if the agent signs. */
  readonly file?: string;
}

/** What is signed, and the passphrase of the key file if it is known. */
export interface SignRequest {
  readonly message: Uint8Array;
  readonly namespace: string;
  readonly passphrase: string | undefined;
}

/**
 * Signs with `ssh-keygen -Y sign`, and verifies the result. Returns the SSHSIG, or `locked` if the passphrase is missing or wrong.
 * @throws {AttestError} KEY_UNREADABLE | KEY_KIND
 */
export async function keygenSign(
  { key, file }: LocalSshKey,
  request: SignRequest,
  io: Io,
): Promise<Uint8Array | 'locked'> {
  const { message, namespace } = request;
  const folder = mkdtempSync(join(tmpdir(), 'countersign-ssh-'));
  try {
    const [publicFile, messageFile] = [join(folder, 'key.pub'), join(folder, 'message')];
    writeFileSync(publicFile, `${key.line}\n`);
    writeFileSync(messageFile, message);
    const args = ['-Y', 'sign', '-n', namespace, '-f', file ?? publicFile, messageFile];
    const { status, err } = await runKeygen(args, key, request.passphrase, io);
    if (status !== 0 && /incorrect passphrase/i.test(err)) return 'locked';
    if (status !== 0 && file !== undefined) refuseLineEnds(file);
    if (status !== 0) throw failed(key, status === null ? 'it did not finish in time' : err);
    const signature = unarmour(readFileSync(`${messageFile}.sig`, 'utf8'), 'SSH SIGNATURE');
    if (signature !== undefined && verifySshSignature(signature, message, namespace)?.line === key.line)
      return signature;
    throw new AttestError('KEY_KIND', `the signature of SSH key ${key.fingerprint} is not accepted`, {
      hint: 'a hardware key must require a touch, so it cannot have the option no-touch-required; an RSA key must sign with SHA-2',
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function runKeygen(
  args: readonly string[],
  key: SshKey,
  passphrase: string | undefined,
  io: Io,
): Promise<RunResult> {
  const isHardware = key.type.startsWith('sk-');
  if (isHardware) io.err(`note: touch the hardware key ${key.fingerprint} to sign\n`);
  // A hardware key may ask for its PIN.
  const hasTerminal = isHardware && passphrase === undefined && io.errIsTerminal;
  const env = passphrase === undefined ? io.env : { ...io.env, SSH_ASKPASS_REQUIRE: 'never' };
  // Windows, which has no user ids, would open a window for a detached program.
  const detached = !hasTerminal && io.userId !== undefined;
  const start = (): Promise<RunResult> =>
    run('ssh-keygen', args, { env, detached, input: `${passphrase ?? ''}\n` });
  try {
    return await (hasTerminal && io.lendTerminal ? io.lendTerminal(start) : start());
  } catch (cause) {
    const why = codeOf(cause) === 'ENOENT' ? 'it is not in the PATH' : whyOf(cause);
    throw new AttestError('KEY_UNREADABLE', `cannot run ssh-keygen, which signs with SSH keys: ${why}`, {
      hint: 'install OpenSSH 8.2 or later, such as the package openssh-client',
      cause,
    });
  }
}

/** Editors and the variables of a pipeline change line ends, and OpenSSH then reports a missing file. @throws {AttestError} KEY_UNREADABLE */
function refuseLineEnds(file: string): void {
  const text = orUndefined(() => readFileSync(file, 'utf8')) ?? '';
  if (!/\r|-$/.test(text)) return;
  throw new AttestError(
    'KEY_UNREADABLE',
    `OpenSSH cannot read the line ends of SSH key ${JSON.stringify(file)}`,
    {
      hint: 'end each line of the file with LF instead of CRLF, including the last line',
    },
  );
}

function failed({ fingerprint }: SshKey, output: string): AttestError {
  const why = output.trim().split(/\r?\n/).at(-1) ?? '';
  return new AttestError(
    'KEY_UNREADABLE',
    `ssh-keygen cannot sign with key ${fingerprint}: ${JSON.stringify(why)}`,
    {
      hint: /bad permissions/.test(output)
        ? 'make the key file readable only for you, with chmod 600'
        : 'signing needs OpenSSH 8.2 or later; ssh-add -l lists the keys of the agent, and --key FILE chooses another key',
    },
  );
}
