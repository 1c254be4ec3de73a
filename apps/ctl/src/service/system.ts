// The programs and users of this machine, for `service install`.
import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { CtlError, ExitCode } from '../exit-code.js';

export interface User {
  readonly uid: number;
  readonly gid: number;
}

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

export function serviceUser(): User | undefined {
  const [, , uid, gid] = tryRun(['getent', 'passwd', NAME]).output.split(':');
  return uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid) };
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
