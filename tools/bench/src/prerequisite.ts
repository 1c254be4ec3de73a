/** Reports a missing tool before any cluster is started. */
import { spawnSync } from 'node:child_process';

/** Runs the command. If it fails, throws an error that says what the scenario `needs`. */
export function runPrerequisite(needs: string, program: string, args: readonly string[]): void {
  const { error, status, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`this scenario needs ${needs}: ${error?.message ?? stderr.trim()}`);
}
