/**
 * The longest time without an answered put when the leader is lost: its process is killed, so that its connections
 * close, or it is stopped and falls silent, as without power.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { median } from './latencies.js';
import { leaderFirst, runShape } from './measure.js';
import type { Run } from './pairs.js';

/** Of each kind in a run; their median is the run's figure. */
const FAILOVERS = 3;
/** A leader that speaks again sooner was late and not lost, and our members would then be more patient with the next. */
const SILENT_MS = 2000;
/** They are so in their first seconds too. */
const AFTER_START_MS = 5000;
const FAULTS = [
  { name: 'pause of writes, leader killed', signal: 'SIGKILL' },
  { name: 'pause of writes, leader silent', signal: 'SIGSTOP' },
] as const;

export async function failovers(run: Run): Promise<void> {
  for (const { name, signal } of FAULTS) {
    const pausesMs: number[] = [];
    if (signal === 'SIGSTOP') await delay(AFTER_START_MS);
    while (pausesMs.length < run.scaled(FAILOVERS)) {
      const members = await leaderFirst(run.cluster);
      const [{ process: leader, clientUrl }] = members;
      const shape = { client: 'go', op: 'failover', keys: 1000, valueBytes: 16 } as const;
      const { seconds, failures } = await runShape(members, shape, () => leader.signal(signal));
      pausesMs.push(seconds * 1000);
      run.addFailures(`${name}, at the other members`, failures);
      if (signal === 'SIGSTOP') await delay(SILENT_MS).then(() => leader.signal('SIGCONT'));
      else await leader.exited().then(() => leader.start());
      await leader.answers(`${clientUrl}/health`);
    }
    run.add(name, median(pausesMs), 'ms');
  }
}
