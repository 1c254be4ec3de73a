// The programs, users and ports of this machine, for `service install`.
import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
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
  return { output: `${ended.stdout ?? ''}`.trim(), failure };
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

export function isPeerPortOpen(): boolean {
  // Port 2380, no remote address, and the state LISTEN.
  const listens = (table: string): boolean => /:094C 0+:0000 0A /.test(readFileSync(`/proc/net/${table}`, 'utf8'));
  return ['tcp', 'tcp6'].some((table) => attempt(() => listens(table)));
}

/** The lines `NAME=value` of a text, without quotes around the values. The last one for a name counts. */
export function assignmentsIn(text: string): Variables {
  const lines = text.matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(["']?)(.*?)\2[ \t]*$/gm);
  return Object.fromEntries([...lines].map(([, name, , value]) => [name, value]));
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
