/**
 * The longest time without an answered put when the leader is lost: its process is killed, so that its connections
 * close, or it is stopped and falls silent, as without power.
 */
import { median } from './latencies.js';
import { leaderFirst, runShape } from './measure.js';
import type { Run } from './pairs.js';

/** Of each kind in a run; their median is the run's figure. */
const FAILOVERS = 3;
const FAULTS = [
  { name: 'pause of writes, leader killed', signal: 'SIGKILL' },
  { name: 'pause of writes, leader silent', signal: 'SIGSTOP' },
] as const;

export async function failovers(run: Run): Promise<void> {
  for (const { name, signal } of FAULTS) {
    const pausesMs: number[] = [];
    while (pausesMs.length < run.scaled(FAILOVERS)) {
      const members = await leaderFirst(run.cluster);
      const [{ process: leader, clientUrl }] = members;
      const shape = { client: 'go', op: 'failover', keys: 1000, valueBytes: 16 } as const;
      const { seconds, failures } = await runShape(members, shape, () => leader.signal(signal));
      pausesMs.push(seconds * 1000);
      run.addFailures(`${name}, at the other members`, failures);
      if (signal === 'SIGSTOP') leader.signal('SIGCONT');
      else await leader.exited().then(() => leader.start());
      await leader.answers(`${clientUrl}/health`);
    }
    run.add(name, median(pausesMs), 'ms');
  }
}
