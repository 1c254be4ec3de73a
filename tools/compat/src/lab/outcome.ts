/** What a scenario has cost, and the table of that. */

export interface Outcome {
  readonly name: string;
  /** Why it has not come to its end; null if it has. */
  readonly problem: string | null;
  /** Each with its duration, its longest time without a write, and its failed calls. */
  readonly steps: readonly string[];
  /** Other measurements of the scenario, as text. */
  readonly figures: readonly string[];
  readonly logFolder: string;
  readonly durationMs: number;
  readonly acknowledged: number;
  /** Acknowledged writes that were missing after a step, or from some pod at the end. */
  readonly lost: number;
  /** The pods of different clusters that were ready at the same time; null if there were none. */
  readonly split: string | null;
  readonly clusters: number;
  readonly personSteps: number;
  /** The longest time without a write, and the calls that failed, outside of steps in which all pods are gone. */
  readonly longestGapMs: number;
  readonly failed: number;
  /** The same in those steps. */
  readonly longestOutageMs: number;
  readonly failedInOutages: number;
  /** Containers that ended by themselves, or had to be killed. */
  readonly crashes: number;
}

export const TABLE_HEAD = [
  '| scenario | writes | lost | clusters | steps by a person | longest gap | failed calls | all pods gone: gap, failed calls |',
  '|---|---|---|---|---|---|---|---|',
].join('\n');

export function rowOf(outcome: Outcome): string {
  const { name, acknowledged, lost, clusters, personSteps, longestGapMs, failed, longestOutageMs } = outcome;
  const outage = longestOutageMs === 0 ? '' : `${seconds(longestOutageMs)}, ${outcome.failedInOutages}`;
  const cells = [name, acknowledged, lost, clusters, personSteps, seconds(longestGapMs), failed, outage];
  return `| ${cells.join(' | ')} |`;
}

export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
