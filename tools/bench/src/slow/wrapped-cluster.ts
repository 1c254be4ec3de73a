/** A cluster of three whose members run under another program, or behind proxies. */
import { join } from 'node:path';
import { freePorts, ServerProcess, TestCluster, type TestClusterOptions } from '@understudy/testbed';

export interface Wrappers {
  /** The words before a member's command. */
  readonly launcher?: (dataDir: string) => string[];
  /** Resolves with the port that the peers of this member dial. */
  readonly proxy?: (name: string, peerPort: number) => Promise<number>;
}

const NAMES = ['n1', 'n2', 'n3'];

/** Resolves when every member is healthy. */
export async function startWrapped(options: TestClusterOptions, { launcher, proxy }: Wrappers): Promise<TestCluster> {
  const places = await Promise.all(NAMES.map((name) => placeOf(name, proxy)));
  const cluster = await TestCluster.prepare({ ...options, voters: 0 });
  for (const { name, clientUrl, peerUrl, listenPeerUrl } of places) {
    const dataDir = join(cluster.directory, name);
    const [program = '', ...args] = [
      ...(launcher?.(dataDir) ?? []),
      ...cluster.command,
      `--name=${name}`,
      `--data-dir=${dataDir}`,
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      `--listen-peer-urls=${listenPeerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=${places.map((place) => `${place.name}=${place.peerUrl}`)}`,
      ...(options.flags ?? []),
    ];
    cluster.members.push({ name, clientUrl, peerUrl, dataDir, process: new ServerProcess(program, args) });
  }
  try {
    for (const member of cluster.members) member.process.start();
    await Promise.all(cluster.members.map((member) => member.process.answers(`${member.clientUrl}/health`)));
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

async function placeOf(name: string, proxy: Wrappers['proxy']) {
  const [clientPort, peerPort] = (await freePorts(2)) as [number, number];
  const dialledPort = (await proxy?.(name, peerPort)) ?? peerPort;
  const url = (port: number): string => `http://127.0.0.1:${port}`;
  return { name, clientUrl: url(clientPort), peerUrl: url(dialledPort), listenPeerUrl: url(peerPort) };
}
