// The programs, users and ports of this machine, for `service install`.
import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CtlError, ExitCode } from '../exit-code.js';

export interface User {
  readonly uid: number;
  readonly gid: number;
}

export type Variables = Readonly<NodeJS.Dict<string>>;

export const ROOT: User = { uid: 0, gid: 0 };
/** The name of the unit, of its user, and of the server's command. */
export const NAME = 'understudy';
/** All machines need the same id, since they share the backup volume. */
export const UID = 379;
/** Where systemd looks for programs. */
export const SYSTEM_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
/** A network volume may hang. */
const TIMEOUT_MS = 30_000;

/** `failure` is undefined if the program has succeeded. */
export function tryRun([file = '', ...args]: readonly string[], options: SpawnSyncOptions = {}) {
  const env = { PATH: `${process.env['PATH']}:${SYSTEM_PATH}` };
  const ended = spawnSync(file, args, { env, cwd: '/', timeout: TIMEOUT_MS, killSignal: 'SIGKILL', ...options });
  const failure = ended.status === 0 ? undefined : (ended.error?.message ?? `${ended.stderr}`.trim());
  return { output: `${ended.stdout ?? ''}`.trim(), code: ended.status, failure };
}

/** Runs the server's command with only these variables. Root runs it as that user, who need not exist yet. */
export function runAsService(userName: string, args: readonly string[], variables: Variables) {
  const user = userNamed(userName);
  const ids = [`--reuid=${user?.uid ?? UID}`, `--regid=${user?.gid ?? UID}`, user ? '--init-groups' : '--clear-groups'];
  const asUser = process.getuid?.() === 0 ? [findProgram('setpriv', SYSTEM_PATH) ?? 'setpriv', ...ids] : [];
  const env = { PATH: SYSTEM_PATH, ...variables, NODE_DISABLE_COMPILE_CACHE: '1' };
  return tryRun([...asUser, '/usr/bin/env', NAME, ...args], { env });
}

export function findProgram(name: string, path: string): string | undefined {
  return path
    .split(':')
    .map((directory) => join(directory, name))
    .find((file) => existsSync(file));
}

/** @throws CtlError */
export function mustRun(command: readonly string[]): void {
  const { failure } = tryRun(command);
  if (failure !== undefined) throw new CtlError(ExitCode.error, `${command.join(' ')} failed: ${failure}`);
}

export function userNamed(name: string): User | undefined {
  const [, , uid, gid] = tryRun(['getent', 'passwd', name]).output.split(':');
  return uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid) };
}

/** The command that creates the service's user. `useradd` fails if it is to create a group that exists. */
export function userCommand(uid = `${UID}`): string[] {
  const group = tryRun(['getent', 'group', NAME]).failure === undefined ? ['--gid', NAME] : [];
  const home = ['--home-dir', `/var/lib/${NAME}`, '--shell', '/usr/sbin/nologin'];
  return ['useradd', '--system', '--uid', uid, ...group, ...home, NAME];
}

export function isPeerPortOpen(): boolean {
  // Port 2380, no remote address, and the state LISTEN.
  const listens = (table: string): boolean => /:094C 0+:0000 0A /.test(readFileSync(`/proc/net/${table}`, 'utf8'));
  return ['tcp', 'tcp6'].some((table) => attempt(() => listens(table)));
}

/** Undefined if what is read is missing or damaged. */
export function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** The unit hides home directories, and has temporary directories of its own. */
export function isHiddenFromService(path: string): boolean {
  return /^\/(home|root|run\/user|tmp|var\/tmp)(\/|$)/.test(path);
}
