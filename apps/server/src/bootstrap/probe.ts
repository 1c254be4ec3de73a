/** Gathers the inputs of `decide`: what the data directory holds, and what the other machines answer. Decides nothing. */
import { dataDirectoryOf, isUnused, readStandbyInfo } from '@understudy/data-dir';
import type { Disk } from '@understudy/store';
import { logExists } from '@understudy/wal-level';
import { secretsIn } from '../config/cluster-secret.js';
import type { Config } from '../config/config.js';
import type { StatefulSet } from '../kubernetes/stateful-set.js';
import type { Dial } from '../net/dial.js';
import { type Answer, askReferred, reportsIn, survey } from '../peers/discovery.js';
import type { Answers, DiskState } from './decision.js';
import { DnsSource, dnsSourceDeps } from './sources/dns.js';
import { methodOf, otherUrls } from './sources/flags.js';
import { askPods } from './sources/stateful-set.js';

export interface ProbeDeps {
  readonly dial: Dial;
  /** The pod's StatefulSet. Without it, pod 0 does not learn the scale, and so cannot bootstrap. */
  readonly statefulSet: StatefulSet | null;
}

/** Asks the other machines once. Never rejects. */
export type Probe = () => Promise<Answers>;

/** Rejects if the directory cannot be read: that does not show that it is empty. */
export async function readDiskState(dataDir: string, disk: Disk): Promise<DiskState> {
  if (await hasLog(dataDir, disk)) return { hasLog: true };
  return { hasLog: false, standby: await readStandbyInfo(dataDir, disk), isUnused: await isUnused(dataDir, disk) };
}

export function hasLog(dataDir: string, disk: Disk): Promise<boolean> {
  return logExists({ directory: dataDirectoryOf(dataDir).wal, disk });
}

export function createProbe(deps: ProbeDeps, disk: DiskState, config: Config): Probe {
  const dial = { ...deps.dial, secrets: secretsIn(config.clusterSecret) };
  const method = methodOf(disk, config);
  switch (method.kind) {
    case 'flags':
      return async () => {
        const machines = await survey(otherUrls(config), dial);
        const referred = await askReferred(machines, dial);
        return { machines, referred, reports: reportsIn([...machines, ...referred]) };
      };
    case 'list':
      return async () => answersOf(await survey(otherUrls(config), dial));
    case 'dns': {
      const source = new DnsSource(dnsSourceDeps(dial), config);
      return async () => answersOf(await source.askAll());
    }
    case 'stateful-set':
      return () => askPods(method.pod, config.join, deps.statefulSet, dial);
  }
}

function answersOf(machines: readonly Answer[]): Answers {
  return { machines, reports: reportsIn(machines) };
}
