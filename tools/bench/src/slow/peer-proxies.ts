/** TCP proxies before the peer ports, which delay all connections of one member, whoever has dialled them. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { promisify } from 'node:util';
import { relay } from '../relay.js';

const HOST = '127.0.0.1';

export class PeerProxies {
  /** Null while no connection is delayed. */
  distant: { readonly name: string; readonly pid: number; readonly roundTripMs: number } | null = null;
  readonly #servers: Server[] = [];

  /** Resolves with the port of a new proxy before this member. */
  async add(name: string, peerPort: number): Promise<number> {
    const server = createServer({ noDelay: true }, (socket) => this.#accept(socket, name, peerPort));
    this.#servers.push(server);
    await once(server.listen(0, HOST), 'listening');
    return (server.address() as AddressInfo).port;
  }

  /** Open connections end with their members. */
  close(): void {
    for (const server of this.#servers) server.close();
  }

  #accept(incoming: Socket, name: string, port: number): void {
    const dialler = diallerOf(incoming);
    const delayMs = async (): Promise<number> => {
      const { distant } = this;
      return distant !== null && (distant.name === name || distant.pid === (await dialler))
        ? distant.roundTripMs / 2
        : 0;
    };
    const outgoing = connect({ host: HOST, port, noDelay: true });
    relay(incoming, outgoing, delayMs);
    relay(outgoing, incoming, delayMs);
  }
}

/** The pid at the other end; NaN if the connection is gone. */
async function diallerOf({ remotePort = 0, localPort = 0 }: Socket): Promise<number> {
  const { stdout } = await promisify(execFile)('ss', ['-Htnp', `sport = :${remotePort} and dport = :${localPort}`]);
  return Number(/pid=(\d+)/.exec(stdout)?.[1]);
}
