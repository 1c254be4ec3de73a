/** The invariant `remedy-works`: the command of a problem is accepted, ends that problem, and brings no new one. */
import type { ClusterProblem } from '@understudy/protocol';
import { Violation } from '../violation.js';
import type { Terminal } from './terminal.js';

const keyOf = ({ code, machine }: ClusterProblem): string => `${code} ${machine}`;

/** `carryOut` runs the command, and waits until the leader has finished. */
export async function expectRemedy(
  terminal: Terminal,
  problem: ClusterProblem,
  carryOut: (args: readonly string[]) => Promise<void>,
): Promise<void> {
  const before = (await terminal.problems()).map(keyOf);
  // Fewer than three voters survive the loss of no zone either, but the status does not report that.
  if (terminal.checked.fleet.voters.length < 3) before.push(keyOf({ ...problem, code: 'zone-majority', machine: '' }));
  await carryOut(problem.command?.args ?? []);
  const left = (await terminal.problems()).filter(
    (one) => keyOf(one) === keyOf(problem) || (one.severity !== 'info' && !before.includes(keyOf(one))),
  );
  if (left.length === 0) return;
  const result = left.map(({ text }) => text).join('; ');
  const history = terminal.history.join('; ');
  throw new Violation('remedy-works', `"${problem.text}. ${problem.remedy}" leaves "${result}", after: ${history}`);
}
