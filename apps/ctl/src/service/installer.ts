// The steps of `service install`. Each is printed, and left out in a dry run. A file is written only if it differs. It
// is replaced atomically, and the former one is kept.
import fs from 'node:fs';

import { basename, dirname, join } from 'node:path';
import { shellArgument } from '../output/join-environment.js';
import { attempt, mustRun, ROOT, userNamed } from './system.js';

export const INSTALLED_FOLDER = '/etc/understudy/cluster';
export const REPLACED = '/etc/understudy/replaced';

export class Installer {
  /** The descriptions of the steps so far. */
  readonly steps: string[] = [];
  readonly #keptIn = join(REPLACED, new Date().toISOString().replaceAll(':', ''));

  constructor(
    readonly output: Readonly<Record<'say' | 'warn', (text: string) => void>>,
    readonly isDryRun: boolean,
  ) {}

  run(command: readonly string[]): void {
    this.step(`Run ${command.map(shellArgument).join(' ')}`, () => mustRun(command));
  }

  step<Result>(text: string, work: () => Result): Result | undefined {
    this.steps.push(text);
    this.output.say(text);
    return this.isDryRun ? undefined : work();
  }

  /** `files` has paths within the folder. */
  async copyFolder(files: ReadonlyMap<string, Buffer>, userName: string): Promise<void> {
    // A dry run has not created the user.
    const user = userNamed(userName) ?? ROOT;
    const [parent, folder] = [dirname(INSTALLED_FOLDER), INSTALLED_FOLDER].map((path) =>
      attempt(() => fs.statSync(path)),
    );
    // It was made by hand, under a strict umask.
    if (parent && (parent.mode & fs.constants.S_IXOTH) === 0) this.run(['chmod', 'a+x', dirname(INSTALLED_FOLDER)]);
    if (folder?.uid !== user.uid) this.run(['install', '-d', '-m', '700', '-o', userName, INSTALLED_FOLDER]);
    for (const [name, bytes] of files) {
      await this.write(join(INSTALLED_FOLDER, name), bytes, name.endsWith('.crt') ? 0o644 : 0o600, user);
    }
  }

  /** Returns whether the file differed. */
  async write(path: string, bytes: Buffer, mode: number, owner = ROOT): Promise<boolean> {
    const former = attempt(() => ({ ...fs.statSync(path), bytes: fs.readFileSync(path) }));
    const isSame = former?.bytes.equals(bytes) === true;
    if (isSame && (owner === ROOT || (former.uid === owner.uid && (former.mode & 0o777) === mode))) return false;
    const kept = join(this.#keptIn, path);
    const text = isSame
      ? `Set the owner and mode of ${path}`
      : `Write ${path}${former ? `, and keep the former as ${kept}` : ''}`;
    await this.step(text, async () => {
      if (former && !isSame) {
        fs.mkdirSync(dirname(kept), { recursive: true, mode: 0o700 });
        fs.writeFileSync(kept, former.bytes, { mode: 0o600, flush: true });
      }
      if (!fs.existsSync(dirname(path))) mustRun(['install', '-d', dirname(path)]);
      removeUnfinished(path);
      const { writeFileAtomic } = await import('@understudy/store');
      await writeFileAtomic(path, async (file) => {
        await file.writeFile(bytes);
        await file.chown(owner.uid, owner.gid);
        await file.chmod(mode);
      });
    });
    return true;
  }
}

/** An interrupted write leaves a temporary file, which may hold a secret. */
function removeUnfinished(path: string): void {
  for (const name of fs.readdirSync(dirname(path))) {
    if (name.replace(/\.[\da-f]{8}\.part$/, '.part') === `${basename(path)}.part`) fs.rmSync(join(dirname(path), name));
  }
}
