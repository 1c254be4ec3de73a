/** Machines that are given the same flags: the first of them become the voters of a new cluster, the rest stand by. */
import { freePorts, seededRandom, shuffled, TestCluster, type TestMember } from '@understudy/testbed';

export interface EqualMachines {
  readonly cluster: TestCluster;
  readonly machines: readonly TestMember[];
}

/** m1, m2, ...; none is started. */
export async function equalMachines(
  count: number,
  expected: number,
  policy: string,
  more: readonly string[] = [],
): Promise<EqualMachines> {
  const cluster = await TestCluster.prepare({ voters: 0, flags: [`--policy=${policy}`, ...more] });
  const ports = await freePorts(2 * count);
  const peers = Array.from({ length: count }, (_, number) => `http://127.0.0.1:${ports[2 * number]}`);
  const flags = [`--join=${peers.join(',')}`, `--bootstrap-expect=${expected}`];
  const machines = peers.map((peerUrl, number) =>
    cluster.addMachine(`m${number + 1}`, `http://127.0.0.1:${ports[2 * number + 1]}`, peerUrl, flags),
  );
  return { cluster, machines };
}

const random = seededRandom();

/** Starts the machines in another order each time. */
export function startInAnyOrder(machines: readonly TestMember[]): void {
  for (const machine of shuffled(machines, random)) machine.process.start();
}
