// What may stand between a client and the members.
import { writeFile } from 'node:fs/promises';
import { freePorts, ServerProcess, type TestCluster, waitUntil } from '@understudy/testbed';

export interface Entrance {
  readonly endpoints: string[];
  close(): Promise<unknown>;
}

export interface Route {
  readonly name: string;
  /** Leads to the cluster's present members. */
  open(cluster: TestCluster): Promise<Entrance>;
}

export const DIRECT: Route = {
  name: 'directly',
  open: async ({ endpoints }) => ({ endpoints, close: async () => {} }),
};

export const STANDBY: Route = {
  name: 'through a standby',
  async open(cluster) {
    const { process, clientUrl } = await cluster.prepareMachine('standby', ['--role=standby-only']);
    // The faults are for the members.
    cluster.members.pop();
    process.start();
    await waitUntil('it has joined', () => process.output.includes('ready to serve'));
    return { endpoints: [clientUrl], close: () => process.end('SIGKILL') };
  },
};

/** With its defaults, and the one setting that the reference asks for. */
export const NGINX: Route = {
  name: 'through nginx',
  async open({ directory, endpoints }) {
    const address = `127.0.0.1:${await freePorts(1)}`;
    const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((use) => `${use}_temp_path ${use};`);
    const servers = endpoints.map((url) => `server ${new URL(url).host};`);
    await writeFile(
      `${directory}/nginx.conf`,
      `daemon off; master_process off; pid nginx.pid; events { worker_connections 4096; }
      http {
        access_log off; ${temporary.join(' ')}
        upstream store { ${servers.join(' ')} keepalive 128; }
        server { listen ${address} http2; client_max_body_size 0; location / { grpc_pass grpc://store; } }
      }`,
    );
    return proxy(address, 'nginx', ['-e', 'stderr', '-p', directory, '-c', 'nginx.conf']);
  },
};

export const GRPC_PROXY: Route = {
  name: "through etcd's proxy",
  async open({ directory, endpoints }) {
    const address = `127.0.0.1:${await freePorts(1)}`;
    return proxy(address, 'etcd', [
      ...['grpc-proxy', 'start', `--endpoints=${endpoints}`, `--data-dir=${directory}/proxy`],
      ...[`--listen-addr=${address}`, `--advertise-client-url=${address}`],
      ...['--dial-keepalive-time=10s', '--dial-keepalive-timeout=2s'],
    ]);
  },
};

function proxy(address: string, program: string, args: readonly string[]): Entrance {
  const process = new ServerProcess(program, args);
  process.start();
  return { endpoints: [address], close: () => process.end('SIGKILL') };
}
