/**
 * Reserves file descriptors for files. The store opens files at any time, and a member that cannot open one stops. So
 * connections are refused before the process runs out of descriptors.
 *
 * A new descriptor has the lowest free number. If that is near the limit, all below it are in use.
 */
import { readFileSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import type { Logger } from '../calls/logger.js';
import { descriptorOf } from '../node/private-fields.js';

/** No connection may use a sixteenth of the descriptors, within these bounds. A state of 10 GB has some 90 files open. */
const MIN_FOR_FILES = 64;
const MAX_FOR_FILES = 512;
/** More descriptors that clients may not use, so that members and probes can always connect. */
const FOR_MEMBERS = 64;
/** A shortage counts as over when no connection was refused for this time. */
const SHORTAGE_END_MS = 5000;

/** One for each kind of connection. */
export interface DescriptorReserves {
  readonly clients: DescriptorReserve;
  readonly members: DescriptorReserve;
}

export function descriptorReserves(logger: Logger): DescriptorReserves {
  return reservesWithin(descriptorLimit(), logger);
}

export function reservesWithin(limit: number, logger: Logger): DescriptorReserves {
  const forFiles = Math.min(MAX_FOR_FILES, Math.max(MIN_FOR_FILES, Math.floor(limit / 16)));
  return {
    clients: new DescriptorReserve(logger, 'clients', forFiles + FOR_MEMBERS, limit),
    members: new DescriptorReserve(logger, 'members and probes', forFiles, limit),
  };
}

export class DescriptorReserve {
  readonly #logger: Logger;
  readonly #who: string;
  readonly #limit: number;
  /** Connections may only have descriptors below this. */
  readonly #end: number;
  /** Connections refused since the shortage began; 0 if there is none. */
  #refused = 0;
  #refusedMs = 0;

  /** Connections from `who` may not use the last `kept` descriptors, but at most half of all are reserved. */
  constructor(logger: Logger, who: string, kept: number, limit: number) {
    this.#logger = logger;
    this.#who = who;
    this.#limit = limit;
    this.#end = limit - Math.min(kept, Math.floor(limit / 2));
  }

  /** From now on `server` refuses connections that need a reserved descriptor. */
  protect(server: Server): void {
    const accept = server.listeners('connection') as ((socket: Socket) => void)[];
    server.removeAllListeners('connection');
    server.on('connection', (socket: Socket) => {
      if (this.admits(descriptorOf(socket, this.#logger))) for (const listener of accept) listener.call(server, socket);
      else socket.destroy();
    });
  }

  /** Closes an outgoing connection as soon as it is open, if it has a reserved descriptor. */
  protectDial(socket: Socket): void {
    socket.once('connect', () => {
      if (!this.admits(descriptorOf(socket, this.#logger))) socket.destroy();
    });
  }

  /** Whether a connection with this descriptor may stay. */
  admits(descriptor: number): boolean {
    const now = performance.now();
    if (descriptor >= this.#end) {
      if (this.#refused === 0) {
        const text = `file descriptors run out: new connections of ${this.#who} are refused; raise the limit (ulimit -n)`;
        this.#logger.warn({ limit: this.#limit }, text);
      }
      this.#refused += 1;
      this.#refusedMs = now;
      return false;
    }
    if (this.#refused > 0 && now - this.#refusedMs > SHORTAGE_END_MS) {
      this.#logger.info({ refused: this.#refused }, `connections of ${this.#who} are accepted again`);
      this.#refused = 0;
    }
    return true;
  }
}

let knownLimit: number | null = null;

/** The limit of this process (`ulimit -n`), read once. */
function descriptorLimit(): number {
  knownLimit ??= limitFromProc() ?? limitFromReport();
  return knownLimit;
}

/** Null if the system has no /proc. */
function limitFromProc(): number | null {
  try {
    const soft = /^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1];
    return soft === undefined ? null : Number(soft);
  } catch {
    return null;
  }
}

/** A report takes milliseconds, and memory that the process keeps. */
function limitFromReport(): number {
  const { userLimits } = process.report.getReport() as { userLimits?: { open_files?: { soft: number | 'unlimited' } } };
  const soft = userLimits?.open_files?.soft;
  return typeof soft === 'number' ? soft : Number.POSITIVE_INFINITY;
}
