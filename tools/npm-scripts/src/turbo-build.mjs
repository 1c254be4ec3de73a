// Builds every package, and the commands of the root, with turbo, whose cache reduces an unchanged build to about a
// second. Declarations take most of the time of a full build; only programs that import a package from its `dist/` need
// them.
import { runCaptured } from './captured-command.mjs';
import { toolCommand } from './tool-command.mjs';

/**
 * @param {string} root
 * @param {'build' | 'bundle'} task `bundle` leaves out the declarations
 */
export async function buildWhenNeeded(root, task) {
  const turbo = toolCommand(root, 'turbo', ['run', task, '//#commands', '--output-logs=full']);
  await runCaptured('building', ...turbo, {
    cwd: root,
    detail: (line) => /^(\S+):\w+:/.exec(line)?.[1] ?? '',
    quietWhen: (output) => output.includes('FULL TURBO'),
    explain: outputOfFailedTasks,
  });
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
