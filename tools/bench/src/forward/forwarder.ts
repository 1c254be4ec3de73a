/** A process that only forwards: a standby, or `etcd grpc-proxy`. */
import { join } from 'node:path';
import { freePorts, ServerProcess, type TestCluster, type TestMember } from '@understudy/testbed';
import { type Endpoint, runShape, urlOf } from '../measure.js';

type Forwarder = Endpoint & Pick<TestMember, 'process'>;

/** Resolves when it has forwarded a read of the first key, which must exist. `members` are the URLs that they advertise. */
export async function startForwarder(
  cluster: TestCluster,
  members: readonly Endpoint[] = cluster.members,
): Promise<Forwarder> {
  const urls = members.map(urlOf);
  const forwarder = await (cluster.kind === 'etcd'
    ? prepareProxy(cluster, urls)
    : cluster.prepareMachine('standby', [`--join=${urls}`]));
  forwarder.process.start();
  try {
    await runShape([forwarder], { client: 'go', op: 'first-read', caFile: cluster.ca?.caFile });
    return forwarder;
  } catch (cause) {
    await forwarder.process.stop();
    throw new Error(`no read was forwarded to ${cluster.kind}\n${forwarder.process.output}`, { cause });
  }
}

async function prepareProxy({ ca, directory }: TestCluster, urls: readonly string[]): Promise<Forwarder> {
  const [port] = await freePorts(1);
  const address = `127.0.0.1:${port}`;
  const flags = [
    `--endpoints=${urls}`,
    `--listen-addr=${address}`,
    // Otherwise the proxy dials itself for health checks, without trusting its own certificate.
    '--advertise-client-url=',
    `--data-dir=${join(directory, 'proxy')}`,
  ];
  if (ca !== null) {
    // With a CA, the proxy requires a client certificate, which must have no common name.
    const { certFile, keyFile } = ca.sign('proxy', 'proxy', { subject: '/O=proxy' });
    flags.push(`--cacert=${ca.caFile}`, `--cert=${certFile}`, `--key=${keyFile}`);
    flags.push(`--cert-file=${certFile}`, `--key-file=${keyFile}`);
  }
  return {
    clientUrl: `${ca === null ? 'http' : 'https'}://${address}`,
    process: new ServerProcess('etcd', ['grpc-proxy', 'start', ...flags]),
  };
}
