// A TCP load balancer: new connections take turns among the targets, and open ones stay where they are.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { FakeMember } from './fake-cluster.js';

export class LoadBalancer {
  targets: FakeMember[] = [];
  connections = 0;
  private readonly sockets = new Set<Socket>();
  private readonly server = createServer((near) => {
    const far = connect(this.targets[this.connections++ % this.targets.length]!.port, '127.0.0.1');
    this.forward(near, far);
    this.forward(far, near);
  });

  /** Resolves with its endpoint. */
  async listen(): Promise<string> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  async close(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    await once(this.server.close(), 'close');
  }

  private forward(from: Socket, to: Socket): void {
    this.sockets.add(from);
    from.on('error', () => {});
    from.on('close', () => to.destroy());
    from.pipe(to);
  }
}
