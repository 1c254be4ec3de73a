// One port for clients that outlives every machine, as a load balancer does before a real cluster: each connection is
// passed on to the first machine that takes it.
import { connect, createServer, type Socket } from 'node:net';

export interface FrontPort {
  /** Ends its connections too. */
  close(): void;
}

/** @param targets the client ports of the machines, in the order in which they are tried */
export function openFrontPort(host: string, port: number, targets: () => readonly number[]): FrontPort {
  const clients = new Set<Socket>();
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
    clients.add(client);
    client.on('error', () => client.destroy()).on('close', () => clients.delete(client));
    passOn(client, host, targets());
  });
  server.on('error', (error) => console.error(`port ${port} is not served: ${error.message}`));
  server.listen({ host, port, exclusive: true });
  return {
    close() {
      server.close();
      for (const client of clients) client.destroy();
    },
  };
}

function passOn(client: Socket, host: string, [port, ...others]: readonly number[]): void {
  if (port === undefined || client.destroyed) {
    client.destroy();
    return;
  }
  const machine = connect({ host, port, noDelay: true });
  const tryNext = (): void => passOn(client, host, others);
  client.once('close', () => machine.destroy());
  machine.once('error', tryNext).once('connect', () => {
    machine.off('error', tryNext).on('error', () => client.destroy());
    client.pipe(machine).pipe(client);
  });
}
