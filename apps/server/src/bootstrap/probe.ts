/** Asks the machines that the flags lead to. Decides nothing. */
import { type DiskState, probeMachines } from '@understudy/cluster/internal/bootstrap';
import { type Answer, type Dial, reportsIn, survey } from '@understudy/cluster/internal/peers';
import { secretsIn } from '../config/cluster-secret.js';
import type { Config } from '../config/config.js';
import type { StatefulSet } from '../kubernetes/stateful-set.js';
import type { Answers } from './decision.js';
import type { FirstStart } from './first-start.js';
import { DnsSource, dnsSourceDeps } from './sources/dns.js';
import { methodOf, otherUrls } from './sources/flags.js';
import { askPods } from './sources/stateful-set.js';

export interface ProbeDeps {
  readonly dial: Dial;
  /** The pod's StatefulSet. Without it, pod 0 does not learn the scale, and so cannot bootstrap. */
  readonly statefulSet: StatefulSet | null;
  /** Only a machine with a cluster folder has one. */
  readonly firstStart?: FirstStart | undefined;
}

/** Asks the other machines once. Rejects only as `FirstStart.probe` does. */
export type Probe = () => Promise<Answers>;

export function createProbe(deps: ProbeDeps, disk: DiskState, config: Config): Probe {
  const dial = { ...deps.dial, secrets: secretsIn(config.clusterSecret) };
  const method = methodOf(disk, config);
  switch (method.kind) {
    case 'flags':
      return () => probeMachines(otherUrls(config), dial);
    case 'list': {
      const askList: Probe = async () => answersOf(await survey(otherUrls(config), dial));
      return () => deps.firstStart?.probe(askList, (urls) => probeMachines(urls, dial)) ?? askList();
    }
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
