/**
 * Chooses the folder in which an app meets its member. Workers of one app must choose the same one, also if a reload has
 * given some of them another working directory, other options or another release of this package.
 */
import cluster from 'node:cluster';
import { createHash } from 'node:crypto';
import { accessSync, constants, readdirSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { threadId } from 'node:worker_threads';
import type { MemberOptions } from '../contracts/join-options.js';
import { MemberFolder } from './member-folder.js';

const NAME = /^understudy-[\da-f]{16}$/;
/** The path of a socket may have 103 bytes on macOS. The names of the folder and the socket take the rest. */
const MAX_PARENT_BYTES = 60;

/** The process that joins. */
export interface AppProcess {
  readonly isWorker: boolean;
  /** For a worker, that of its primary. */
  readonly pid: number;
  /** The name under pm2, whose daemon is the primary of all its apps. */
  readonly name: string | undefined;
  readonly cwd: string;
  readonly tmpdir: string;
}

export function thisProcess(): AppProcess {
  const { isWorker } = cluster;
  const { pm_id, namespace, name } = process.env;
  return {
    isWorker,
    pid: isWorker ? process.ppid : process.pid,
    name: pm_id === undefined ? undefined : `${namespace}/${name}`,
    cwd: process.cwd(),
    tmpdir: resolve(tmpdir()),
  };
}

/** `instance` tells the clusters apart that one process has joined with equal options. */
export function chooseFolder(app: AppProcess, options: MemberOptions, instance: number): MemberFolder {
  const parent = parentFolder(app, options);
  const family = [hostname(), app.pid, threadId];
  const { peers, secret, previousSecret, host, dir, port, expectedCopies, clientUrl } = options;
  // Workers of other releases compute this name too, so its ingredients and their order must stay.
  const ingredients = { peers, secret: previousSecret ?? secret, host, dir, port, expectedCopies, clientUrl };
  const path = join(parent, `understudy-${digest([[...family, app.cwd], ingredients, instance])}`);
  if (!app.isWorker) return new MemberFolder(path);

  const owner = digest([family, app.name, peers.length === 0 ? null : port, host, dir, instance]);
  const at = (where: string) => new MemberFolder(where, owner);
  const marked = folderPaths(parent)
    .map(at)
    .find((folder) => folder.marks().includes(owner));
  return marked ?? at(path);
}

/** The folders of all members, running or not. */
export function folderPaths(parent: string): string[] {
  return namesIn(parent).flatMap((name) => (NAME.test(name) ? join(parent, name) : []));
}

/** A container with a read-only root usually still has /dev/shm. */
function parentFolder(app: AppProcess, { dir }: MemberOptions): string {
  const places = [app.tmpdir, '/tmp', '/dev/shm', ...(dir === undefined ? [] : [dir])];
  return places.find((path) => Buffer.byteLength(path) <= MAX_PARENT_BYTES && canWrite(path)) ?? '/tmp';
}

function canWrite(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT' && canWrite(dirname(path));
  }
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}

export function digest(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16);
}
