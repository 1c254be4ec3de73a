/** The sets in this package: a folder for each released commit, with an archive for each kind of stored data. */
import { execFile } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Addresses } from './addresses.js';

const SETS = fileURLToPath(new URL('../sets', import.meta.url));
const run = promisify(execFile);

/** A kind's position determines its stored addresses, so add a new one at the end. */
export const KINDS = ['server', 'cluster-folder', 'plain-replicas', 'typed-replicas', 'embedded', 'restored'] as const;
export type Kind = (typeof KINDS)[number];

/** In each archive: what the release itself answered before it was killed. */
export const EXPECTED_FILE = 'expected.json';

/** The commits that have a set, oldest first. A set's folder is called `NUMBER-COMMIT`. */
export function storedCommits(): string[] {
  return readdirSync(SETS)
    .sort()
    .map((name) => name.slice(name.indexOf('-') + 1));
}

/** The archives of one kind, from the commit that introduced it. By default, that is the first. */
export function archivesOf(kind: Kind, firstCommit?: string): Archive[] {
  const commits = storedCommits();
  return commits
    .slice(firstCommit === undefined ? 0 : commits.indexOf(firstCommit))
    .map((commit) => new Archive(commit, kind));
}

export class Archive {
  readonly commit: string;
  readonly addresses: Addresses;
  readonly #file: string;

  constructor(commit: string, kind: Kind) {
    const number = [...storedCommits(), commit].indexOf(commit) + 1;
    this.commit = commit;
    this.addresses = new Addresses(commit, KINDS.indexOf(kind) + 1);
    this.#file = join(SETS, `${String(number).padStart(2, '0')}-${commit}`, `${kind}.tar.gz`);
  }

  get exists(): boolean {
    return existsSync(this.#file);
  }

  async pack(folder: string): Promise<void> {
    await mkdir(dirname(this.#file), { recursive: true });
    const anonymous = ['--owner=0', '--group=0', '--numeric-owner'];
    await run('tar', ['-czf', this.#file, '--sort=name', '--exclude=ballast', ...anonymous, '.'], { cwd: folder });
  }

  async unpack(folder: string): Promise<void> {
    await run('tar', ['-xzf', this.#file], { cwd: folder });
  }
}
