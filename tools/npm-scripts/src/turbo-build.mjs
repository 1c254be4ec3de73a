// Builds with turbo, whose cache reduces an unchanged build to a second or two.
import { spawnSync } from 'node:child_process';
import { runCaptured } from './captured-command.mjs';
import { pruneCache } from './prune-cache.mjs';
import { ROOT } from './root.mjs';
import { toolCommand } from './tool-command.mjs';
import { useWorkspaceTools } from './tool-environment.mjs';

/** The server and ctl in the root's `dist/`. They are bundled from the sources, and need no built package. */
export const COMMANDS = ['//#commands'];
export const EVERYTHING = ['build', ...COMMANDS];

/** @param {readonly string[]} tasks */
export async function buildWhenNeeded(tasks) {
  useWorkspaceTools();
  const label = tasks === COMMANDS ? 'building the commands' : 'building';
  pruneCache(ROOT, readPlan);
  await runCaptured(label, ...toolCommand(ROOT, 'turbo', ['run', ...tasks, '--output-logs=full']), {
    cwd: ROOT,
    detail: (line) => /^(\S+):\w+:/.exec(line)?.[1] ?? '',
    quietWhen: (output) => output.includes('FULL TURBO'),
    explain: outputOfFailedTasks,
  });
}

/** If turbo cannot plan, the plan is empty, and the build that follows reports the cause. */
function readPlan() {
  const command = toolCommand(ROOT, 'turbo', ['run', ...EVERYTHING, '--dry=json']);
  const { status, stdout } = spawnSync(...command, { cwd: ROOT, encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 });
  return status === 0 ? JSON.parse(stdout) : { globalCacheInputs: { files: {} }, tasks: [] };
}

/**
 * Turbo mixes the output of all tasks, with the task's name before each line. This returns the lines of the tasks that
 * it reports as failed in the end, or everything if it reports none.
 *
 * @param {string} output
 */
export function outputOfFailedTasks(output) {
  const failed = /^Failed: +(.+)$/m.exec(output)?.[1];
  if (failed === undefined) return output;
  const prefixes = failed.split(',').map((task) => `${task.trim().replace('#', ':')}: `);
  const lines = output.split('\n').filter((line) => prefixes.some((prefix) => line.startsWith(prefix)));
  return lines.join('\n');
}
