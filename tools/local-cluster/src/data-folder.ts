// The files of `npm start` beside the machines' own directories: logs, the leader's pid, and flags for a restart.
import { appendFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { MemberPlan } from './cluster-options.js';

/** The failover learner was set up, and its later role is up to the cluster. */
const LEARNER_MARK = 'failover-learner-added';

export class DataFolder {
  readonly isNew: boolean;
  /** Has the pid of the leader; missing while no process that was started here leads. */
  readonly leaderFile: string;
  private leaderPid: number | undefined;

  constructor(private readonly path: string) {
    mkdirSync(path, { recursive: true });
    this.leaderFile = join(path, 'leader.pid');
    rmSync(this.leaderFile, { force: true });
    this.isNew = readdirSync(path).length === 0;
  }

  get hasLearner(): boolean {
    return existsSync(join(this.path, LEARNER_MARK));
  }

  noteLearner(): void {
    writeFileSync(join(this.path, LEARNER_MARK), '');
  }

  noteLeader(pid: number | undefined): void {
    if (pid === this.leaderPid) return;
    this.leaderPid = pid;
    if (pid === undefined) {
      rmSync(this.leaderFile, { force: true });
      return;
    }
    writeFileSync(`${this.leaderFile}.new`, `${pid}\n`);
    renameSync(`${this.leaderFile}.new`, this.leaderFile);
  }

  log(name: string, line: string): void {
    appendFileSync(join(this.path, `${name}.log`), `${line}\n`);
  }

  /** Returns the path of a file for `--config-file`. */
  writeConfig({ name, flags }: MemberPlan): string {
    const file = join(this.path, `${name}.yml`);
    const lines = Object.entries(flags).map(([flag, value]) => `${flag}: ${JSON.stringify(value)}\n`);
    writeFileSync(file, lines.join(''));
    return file;
  }
}

/** One word for a shell; relative to the current folder, unless it would then begin with `..`. */
export function shellPath(path: string): string {
  const short = relative(process.cwd(), path);
  const shown = short.startsWith('..') ? path : `./${short}`;
  return /^[\w./:@+-]+$/.test(shown) ? shown : `'${shown.replaceAll("'", "'\\''")}'`;
}
