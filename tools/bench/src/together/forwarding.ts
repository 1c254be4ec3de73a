/** An ordinary day through a process that only forwards: a standby, or `etcd grpc-proxy`. Only that process is measured. */
import { join } from 'node:path';
import { freePorts, ServerProcess, type TestCluster, type TestMember } from '@understudy/testbed';
import type { Comparison } from '../comparison.js';
import { type Endpoint, runShape, urlOf } from '../measure.js';
import { type DayOptions, measureDay } from './ordinary-day.js';

type Forwarder = Endpoint & Pick<TestMember, 'process'>;

/** With `tls`, both the clients' connections and those to the members are encrypted. */
export function benchForwarding(comparison: Comparison, options: DayOptions, { tls }: { tls: boolean }): Promise<void> {
  const sides = options.sides.map((side) => ({ ...side, tls }));
  const title = tls ? 'forwarding with TLS' : 'forwarding';
  return measureDay(comparison, title, { ...options, sides }, async (cluster, defer) => {
    const forwarder = await (cluster.kind === 'etcd' ? prepareProxy(cluster) : prepareStandby(cluster));
    forwarder.process.start();
    defer(() => forwarder.process.stop());
    try {
      await runShape([forwarder], { client: 'go', op: 'first-read', caFile: cluster.ca?.caFile });
    } catch (cause) {
      throw new Error(`no read was forwarded to ${cluster.kind}\n${forwarder.process.output}`, { cause });
    }
    return { endpoints: [forwarder], pids: [forwarder.process.pid] };
  });
}

function prepareStandby(cluster: TestCluster): Promise<Forwarder> {
  return cluster.prepareMachine('standby', [`--join=${cluster.members.map(urlOf)}`]);
}

async function prepareProxy({ ca, members, directory }: TestCluster): Promise<Forwarder> {
  const [port] = await freePorts(1);
  const address = `127.0.0.1:${port}`;
  const flags = [
    `--endpoints=${members.map(urlOf)}`,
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
