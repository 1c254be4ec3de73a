// Lets the installed server check the new folder, as the service's user and with its variables. The server gets a
// temporary copy, since that user cannot read the operator's, and the installed one must not change yet.
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { CHECK_FAILED, CLUSTER_FILES } from '@understudy/data-dir/internal/cluster-dir';
import { decodeText } from '@understudy/text-files';
import type { Folder } from './folder-files.js';
import { INSTALLED_FOLDER } from './installer.js';
import { dataDirOf } from './obstacles.js';
import { attempt, isHiddenFromService, NAME, runAsService, UID, userNamed, type Variables } from './system.js';
import type { Service } from './systemd.js';

type Verdict = { readonly kind: 'passed' } | { readonly kind: 'failed' | 'unchecked'; readonly reason: string };

interface Installation {
  readonly folder: Folder;
  /** By their paths within the folder. */
  readonly files: ReadonlyMap<string, Buffer>;
  readonly variables: Variables;
}

/** A server without the command `check` exits with this code, as for any unknown word. */
const UNKNOWN_COMMAND = 1;
const UNCHANGED_ID = -1;
const FOLDER_NAME = basename(INSTALLED_FOLDER);
const INSTALLED_PATH = new RegExp(`${INSTALLED_FOLDER}(?![\\w.-])`, 'g');

/** Why the server would not start; undefined if it would, or if it cannot be asked. */
export function serverRefusal(
  service: Service,
  installation: Installation,
  warn: (text: string) => void,
): string | undefined {
  const verdict = check(service, installation);
  if (verdict.kind === 'unchecked') warn(`the settings are not checked, since ${verdict.reason}`);
  if (verdict.kind !== 'failed') return undefined;
  return `the server would not start with ${installation.folder.file} and the service's variables: ${verdict.reason}. Correct that, or add --skip-check if the unit provides what is missing`;
}

function check(service: Service, installation: Installation): Verdict {
  if (service.hasOwnCommand) return { kind: 'unchecked', reason: 'the unit has its own ExecStart' };
  const hidden = service.isStartCustomized ? undefined : namedFiles(installation).find(isHiddenFromService);
  if (hidden !== undefined) {
    return {
      kind: 'failed',
      reason: `the service sees neither home directories nor /tmp; move ${hidden} into the folder`,
    };
  }
  const isRoot = process.getuid?.() === 0;
  // Secrets in /run never reach a disk.
  const parent = fs.mkdtempSync(join(isRoot ? '/run' : tmpdir(), `${NAME}-check-`));
  try {
    const moved = (text = ''): string => text.replace(INSTALLED_PATH, join(parent, FOLDER_NAME));
    const owner = isRoot ? (userNamed(service.userName)?.uid ?? UID) : UNCHANGED_ID;
    writeCopy(parent, installation.files, moved, owner);
    const variables = Object.entries({
      ...installation.variables,
      UNDERSTUDY_DATA_DIR: dataDirOf(installation.variables),
    }).map(([name, value]) => [name, moved(value)]);
    const { code, failure } = runAsService(service.userName, ['check'], Object.fromEntries(variables));
    if (failure === undefined) return { kind: 'passed' };
    if (code === UNKNOWN_COMMAND) return { kind: 'unchecked', reason: 'the installed server has no command "check"' };
    const reason = failure.replaceAll(parent, dirname(INSTALLED_FOLDER));
    return { kind: 'failed', reason: code === CHECK_FAILED ? reason : `"${NAME} check" did not finish: ${reason}` };
  } finally {
    fs.rmSync(parent, { recursive: true });
  }
}

function namedFiles({ folder, variables }: Installation): string[] {
  const fromVariables = Object.keys(variables).filter((name) => /^(UNDERSTUDY|ETCD)_\w+_FILE$/.test(name));
  return [...folder.namedFiles, ...fromVariables.map((name) => variables[name] ?? '')];
}

/**
 * Makes `parent` look like the installed folder's parent after the installation. `moved` redirects the paths that lead
 * into the folder. The directories stay root's, so that the owner of the files cannot redirect their removal.
 */
function writeCopy(parent: string, files: Installation['files'], moved: (text: string) => string, owner: number): void {
  const directories = new Set(['.']);
  for (const [name, bytes] of files) {
    const path = join(FOLDER_NAME, name);
    for (let above = dirname(path); above !== '.'; above = dirname(above)) directories.add(above);
    fs.mkdirSync(join(parent, dirname(path)), { recursive: true });
    const content = name === CLUSTER_FILES.settings ? moved(decodeText(bytes)) : bytes;
    fs.writeFileSync(join(parent, path), content, { mode: 0o600 });
    fs.chownSync(join(parent, path), owner, UNCHANGED_ID);
  }
  for (const directory of directories) {
    const [copy, installed] = [join(parent, directory), join(dirname(INSTALLED_FOLDER), directory)];
    fs.chmodSync(copy, 0o711);
    // An installation deletes no file. A link keeps its permissions, which a copy would not.
    for (const name of attempt(() => fs.readdirSync(installed)) ?? []) {
      if (!fs.existsSync(join(copy, name))) fs.symlinkSync(join(installed, name), join(copy, name));
    }
  }
}
