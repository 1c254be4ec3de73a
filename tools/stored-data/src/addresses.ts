/**
 * Stored data contains the URLs of its machines, so they cannot move to free ports. Instead, each archive has addresses of
 * its own in 127.0.0.0/8, which a process reserves while it uses them.
 */
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { promisify } from 'node:util';
import { reportLack, waitUntil } from '@understudy/testbed';

export const CLIENT_PORT = 9379;
export const PEER_PORT = 9380;
/** Whoever listens on this port of machine 0 has the addresses. The system releases it if that process dies. */
const LOCK_PORT = 9381;
const LOCK_TIMEOUT_MS = 300_000;

export const VOTERS = [1, 2, 3] as const;
export const STANDBY = 4;

/** It is also the name of the machine's data directory. */
export function nameOf(machine: number): string {
  return `n${machine}`;
}

/** The addresses of the machines 1 to 9 of one archive. */
export class Addresses {
  readonly #network: string;
  readonly #first: number;

  constructor(commit: string, archiveNumber: number) {
    this.#network = `127.${Buffer.from(commit.slice(0, 4), 'hex').join('.')}`;
    this.#first = 10 * archiveNumber;
  }

  host(machine: number): string {
    return `${this.#network}.${this.#first + machine}`;
  }

  clientUrl(machine: number): string {
    return `http://${this.host(machine)}:${CLIENT_PORT}`;
  }

  peerUrl(machine: number): string {
    return `http://${this.host(machine)}:${PEER_PORT}`;
  }

  /** Waits until no other test or process uses them. Resolves with the function that releases them. */
  async reserve(): Promise<() => Promise<void>> {
    const host = this.host(0);
    const lock = await waitUntil(`${host}:${LOCK_PORT} is free`, () => listen(host, LOCK_PORT), LOCK_TIMEOUT_MS);
    return () => close(lock);
  }
}

/** For `skipIf`: true if loopback has only 127.0.0.1, as on macOS, or if a program has one of the ports on all addresses. */
export async function lacksAddresses(...ports: readonly number[]): Promise<boolean> {
  // Each process probes its own address, which no archive has.
  const host = `127.${[process.pid >> 8, process.pid].map((part) => part & 0xff).join('.')}.254`;
  try {
    for (const port of [LOCK_PORT, ...ports]) await close(await listen(host, port));
    return false;
  } catch (error) {
    reportLack(`what needs the addresses of stored data in 127.0.0.0/8: ${(error as Error).message}`);
    return true;
  }
}

async function listen(host: string, port: number): Promise<Server> {
  const server = createServer().listen(port, host);
  await once(server, 'listening');
  return server;
}

function close(server: Server): Promise<void> {
  return promisify(server.close).call(server);
}
