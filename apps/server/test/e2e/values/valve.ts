/** A TCP proxy that stops reading from the server soon after each connection begins. Once it is opened, it reads slowly. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { setImmediate } from 'node:timers/promises';

/** Enough for the handshakes, and for the beginning of a long answer. */
const FREE_BYTES = 32 * 1024;

export class Valve {
  open!: () => void;
  readonly #opened = new Promise<void>((resolve) => {
    this.open = resolve;
  });
  readonly #server = createServer({ noDelay: true });

  /** Resolves with the URL that leads to `url` through the valve. */
  async listen(url: string): Promise<string> {
    const { protocol, hostname, port } = new URL(url);
    this.#server.on('connection', (client) => {
      const server = connect({ host: hostname, port: Number(port), noDelay: true });
      pipeline(client, server, () => server.destroy());
      pipeline(this.#read(server), client, () => client.destroy());
    });
    await once(this.#server.listen(0, hostname), 'listening');
    return `${protocol}//${hostname}:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Stops listening. Each connection ends with its client. */
  end(): void {
    this.open();
    this.#server.close();
  }

  async *#read(server: Socket): AsyncGenerator<Buffer> {
    for await (const chunk of server) {
      yield chunk;
      if (server.bytesRead > FREE_BYTES) await this.#opened;
      await setImmediate();
    }
  }
}
