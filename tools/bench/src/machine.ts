/** Describes the machine of a measurement. */
import { execFileSync } from 'node:child_process';
import { cpus, release, totalmem } from 'node:os';

export function machineFacts(): string {
  const [cpu] = cpus();
  // What an earlier run has saved is no change of the code.
  const changes = git('status', '--porcelain', '--', ':/', ':/!docs', ':/!tools/bench/figures.json');
  return [
    `commit ${git('rev-parse', '--short', 'HEAD')}${changes === '' ? '' : ' with uncommitted changes'}`,
    `Node ${process.versions.node} ${process.env['NODE_OPTIONS'] ?? ''}`.trim(),
    `${cpus().length} x ${cpu?.model.trim() ?? 'unknown CPU'}`,
    `${Math.round(totalmem() / 1024 ** 3)} GiB`,
    `Linux ${release()}`,
  ].join(' · ');
}

export function etcdVersion(): string | null {
  try {
    return /etcd Version: (\S+)/.exec(execFileSync('etcd', ['--version'], { encoding: 'utf8' }))?.[1] ?? null;
  } catch {
    return null;
  }
}

function git(...args: string[]): string {
  try {
    return execFileSync('git', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim();
  } catch {
    return 'unknown';
  }
}
