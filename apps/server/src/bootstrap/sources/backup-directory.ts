/** Tells a backup directory that was never used from one whose volume is not mounted. Neither has anything to list. */
import { lstat, readdir, readFile, realpath, stat } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BackupError, type ObjectStore } from '@understudy/backup';

export type BackupDirectory =
  /** Listing it shows what it has, or why it cannot be read. */
  | { readonly kind: 'listable' }
  /** It does not exist, but the volume that would have it is there. */
  | { readonly kind: 'new' }
  /** It does not exist, and neither may its volume. */
  | { readonly kind: 'doubtful' }
  | { readonly kind: 'unmounted'; readonly mountPoint: string };

const MOUNT_TABLES = { configured: '/etc/fstab', active: '/proc/self/mounts' };

/** True for a directory that is yet to be created. Throws BackupError `unavailable` if its volume may be missing. */
export async function isNewDirectory(store: ObjectStore): Promise<boolean> {
  const kind = await kindOf(store);
  if (kind !== 'doubtful') return kind === 'new';
  throw unavailable(
    store,
    'the directory does not exist, and its volume may not be mounted; mount it, or create the directory if there are no backups yet',
  );
}

/** True for a directory that does not exist. Throws BackupError `unavailable` if its volume is known to be missing. */
export async function isAbsentDirectory(store: ObjectStore): Promise<boolean> {
  return (await kindOf(store)) !== 'listable';
}

async function kindOf(store: ObjectStore): Promise<'listable' | 'new' | 'doubtful'> {
  if (!store.url.startsWith('file:')) return 'listable';
  const directory = await inspectBackupDirectory(fileURLToPath(store.url));
  if (directory.kind !== 'unmounted') return directory.kind;
  throw unavailable(store, `/etc/fstab has a volume at ${directory.mountPoint}, which is not mounted; mount it`);
}

function unavailable({ url }: ObjectStore, text: string): BackupError {
  return new BackupError('unavailable', `cannot look for backups in ${fileURLToPath(url)}: ${text}`);
}

/** `path` is absolute. */
export async function inspectBackupDirectory(path: string, tables = MOUNT_TABLES): Promise<BackupDirectory> {
  const nearest = await nearestExisting(path);
  const entries = await readdir(nearest).catch(() => null);
  if (entries === null || (nearest === path && entries.length > 0)) return { kind: 'listable' };

  const real = await realpath(nearest);
  const target = join(real, relative(nearest, path), sep);
  const [configured, active] = await Promise.all([mountPoints(tables.configured), mountPoints(tables.active)]);
  const mountPoint = configured.find((each) => target.startsWith(each) && !active.includes(each));
  if (mountPoint !== undefined && active.length > 0) return { kind: 'unmounted', mountPoint };
  if (nearest === path) return { kind: 'listable' };
  if (real === dirname(real)) return { kind: 'doubtful' };

  const isVolume = active.includes(join(real, sep)) || (await stat(real)).dev !== (await stat(dirname(real))).dev;
  // A mount point without its volume is empty.
  const isParentInUse = nearest === dirname(path) && entries.length > 0;
  return { kind: isVolume || isParentInUse ? 'new' : 'doubtful' };
}

/** A dangling link counts as existing, and so does a path that cannot be examined. */
async function nearestExisting(path: string): Promise<string> {
  const isAbsent = await lstat(path).then(
    () => false,
    ({ code }: NodeJS.ErrnoException) => code === 'ENOENT',
  );
  return isAbsent && path !== dirname(path) ? nearestExisting(dirname(path)) : path;
}

/** Reads a table in the format of fstab(5), if the system has it. Each path ends with a separator. */
async function mountPoints(table: string): Promise<string[]> {
  const text = await readFile(table, 'utf8').catch(() => '');
  return text.split('\n').flatMap((line) => {
    const [device = '', path = '', type] = line.trim().split(/\s+/);
    if (device.startsWith('#') || !path.startsWith('/') || type === 'autofs') return [];
    const unescaped = path.replace(/\\([0-7]{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8)));
    return join(unescaped, sep);
  });
}
