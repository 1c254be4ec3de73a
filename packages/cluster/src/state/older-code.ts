/** Which code is too old for a cluster: that with a lower version, and that which lacks a command in use. */

import { join } from 'node:path';
import type { Disk } from '@understudy/store';
import { ClusterError, invalidArgument } from '../runtime/errors.js';

/** A copy of the version in force, beside the state. Older code stops at it, before it opens the log or the state. */
const FILE = 'version';

/** What some code has, or what a cluster requires: its version in force, and the commands that it has used. */
export interface AppCode {
  readonly version: number;
  /** Undefined if they are unknown, or have no names. */
  readonly commands?: readonly string[] | undefined;
}

export class MissingCommandError extends ClusterError {
  constructor(name: string) {
    super(
      'invalid-argument',
      `commands: this code lacks ${JSON.stringify(name)}, which the cluster has used; start code that has it. To retire a command, stop proposing it, let each member save with stop(), and then remove it and raise the version. During development, you can delete the directory instead`,
    );
  }
}

/** Null if the code may run. Code of a higher version may have retired a command. */
export function olderCodeError(code: AppCode, required: AppCode): ClusterError | null {
  const { version } = required;
  if (code.version > version) return null;
  if (code.version < version)
    return invalidArgument(
      'version',
      `this code has ${code.version}, but the cluster has risen to ${version} and cannot go back; start code of version ${version} or later`,
    );
  const missing = required.commands?.find((name) => code.commands?.includes(name) === false);
  return missing === undefined ? null : new MissingCommandError(missing);
}

/** Throws `invalid-argument`. */
export function refuseOlderCode(code: AppCode, required: AppCode): void {
  const error = olderCodeError(code, required);
  if (error !== null) throw error;
}

/** 0 if the file is missing or damaged: the checkpoint and the log have the version too. */
export async function readVersionFile(folder: string, disk: Disk): Promise<number> {
  const bytes = await disk.read(join(folder, FILE)).catch(() => null);
  return Number(Buffer.from(bytes ?? []).toString()) || 0;
}

export function writeVersionFile(folder: string, disk: Disk, version: number): Promise<void> {
  return disk.write(join(folder, FILE), `${version}\n`, { sync: true });
}
