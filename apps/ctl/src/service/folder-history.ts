// The earlier versions of the installed folder's files. A copy is stale if it would return a setting or a file to one of
// them. Versions are compared by content, since the times of files do not survive copying.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLUSTER_FILES } from '@understudy/data-dir/internal/cluster-dir';
import { readSecretFile } from '@understudy/text-files';
import { readClusterDir } from '../cluster-dir/read-cluster-dir.js';
import { CtlError, ExitCode } from '../exit-code.js';
import { INSTALLED_FOLDER, type Installer, REPLACED } from './installer.js';
import { attempt } from './system.js';

/** The digest of each setting of the settings file by its name, or of another file by its path. */
type Digests = Readonly<NodeJS.Dict<string>>;

interface Version {
  readonly file: string;
  readonly digests: Digests;
}

interface Places {
  readonly installed: string;
  readonly replaced: string;
  /** It also knows the versions that were edited in place, and those whose replaced files were deleted. */
  readonly record: string;
}

const PLACES: Places = { installed: INSTALLED_FOLDER, replaced: REPLACED, record: '/etc/understudy/history.json' };
/** The CA has a stricter rule, which needs no history. */
const CA_FILES: readonly string[] = [CLUSTER_FILES.caCert, CLUSTER_FILES.caKey];
const MAX_FILE_BYTES = 16 * 1024 * 1024;

/** `files` are paths within `source`. @throws CtlError */
export async function refuseStaleCopy(source: string, files: readonly string[], places = PLACES): Promise<void> {
  const undone = await undoneChanges(source, files, places);
  if (undone.length === 0) return;
  throw new CtlError(
    ExitCode.error,
    `${source} would undo a change of ${undone.join(', ')} in ${places.installed}; use a current copy, or add --revert if you intend that`,
  );
}

async function undoneChanges(source: string, files: readonly string[], places: Places): Promise<string[]> {
  const kept = (attempt(() => readdirSync(places.replaced)) ?? []).map((time) =>
    versionsIn(join(places.replaced, time, places.installed), files),
  );
  const earlier = [...recorded(places), ...(await Promise.all(kept)).flat()];
  const given = await versionsIn(source, files);
  return (await versionsIn(places.installed, files)).flatMap(({ file, digests: installed }) => {
    const next = given.find((one) => one.file === file)?.digests ?? {};
    const wasInstalled = (name: string): boolean =>
      earlier.some((one) => one.file === file && one.digests[name] === next[name]);
    return Object.keys({ ...installed, ...next }).filter(
      (name) => next[name] !== installed[name] && wasInstalled(name),
    );
  });
}

/** Call this after the copy, so that an interrupted installation can be repeated. */
export async function recordVersions(
  installer: Installer,
  source: string,
  files: readonly string[],
  places = PLACES,
): Promise<void> {
  const known = recorded(places).map((version) => JSON.stringify(version));
  const added = (await versionsIn(source, files))
    .map((one) => JSON.stringify(one))
    .filter((one) => !known.includes(one));
  if (added.length === 0) return;
  await installer.step(`Record this version of the folder in ${places.record}`, async () => {
    const { writeFileAtomic } = await import('@understudy/store');
    await writeFileAtomic(places.record, (file) => file.writeFile(`[\n${[...known, ...added].join(',\n')}\n]\n`));
  });
}

function recorded({ record }: Places): Version[] {
  return attempt(() => [...JSON.parse(readFileSync(record, 'utf8'))]) ?? [];
}

/** A missing, empty or damaged file has no version, so any copy may repair it. */
async function versionsIn(folder: string, files: readonly string[]): Promise<Version[]> {
  const versions: Version[] = [];
  for (const file of files.filter((one) => !CA_FILES.includes(one))) {
    const digests = file === CLUSTER_FILES.settings ? await settingDigests(folder) : fileDigests(folder, file);
    if (digests !== undefined) versions.push({ file, digests });
  }
  return versions;
}

async function settingDigests(folder: string): Promise<Digests | undefined> {
  const read = await readClusterDir(folder).catch(() => undefined);
  if (!read?.setting('initial-cluster-token')) return undefined;
  const names = Object.keys(read.settings).sort();
  return Object.fromEntries(names.map((name) => [name, digestOf(JSON.stringify(read.settings[name]))]));
}

function fileDigests(folder: string, file: string): Digests | undefined {
  const read = attempt(() => readSecretFile(join(folder, file), MAX_FILE_BYTES));
  const content = read?.text?.replace(/\n+$/, '') ?? read?.bytes;
  return content?.length ? { [file]: digestOf(content) } : undefined;
}

function digestOf(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex');
}
