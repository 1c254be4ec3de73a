/**
 * The disk and network of a server. By default they are the system's; the simulator starts whole servers on its own. Time
 * and random numbers are not here: `ws` and Node's HTTP use those of Node, so the simulator has to replace Node's functions
 * for the whole process anyway. A clock that every package passes on would add a parameter to each, and replace nothing.
 */
import type { LookupFunction, Socket } from 'node:net';
import type { ObjectStore } from '@understudy/backup';
import type { Memory } from '@understudy/mvcc';
import { type Listen, listenOnSystem } from '@understudy/rpc-server';
import { type Disk, systemDisk } from '@understudy/store';
import type { Connect } from '@understudy/transport-ws';
import { systemNames } from './net/dns/names.js';
import { freeMemoryOf } from './process/anonymous-memory.js';
import { memoryLimitOf, processMemory } from './process/memory-limit.js';
import { processUsage } from './telemetry/process-usage.js';

export interface Environment {
  readonly disk: Disk;
  readonly network: Network;
  /** What a member has for its state; without it, there is no limit. */
  readonly memoryLimit?: Memory;
  /** Measures how much more memory the clients may make the process take. Without it, only their budget limits them. */
  readonly freeMemoryBytes?: () => number;
  /** Measures the used shares of the heap and of the file descriptors, from 0 to 1. Without it, neither is reported. */
  readonly processUsage?: () => { readonly heap: number; readonly descriptors: number };
  /** Opens the store to which a member writes backups. Default: `openStore` of `@understudy/backup`. */
  readonly openBackupStore?: (url: string) => ObjectStore;
  /** Replaces what a waiting standby advises its log and its clients, for a program whose users have no flags or `ctl`. */
  readonly standbyAdvice?: { readonly votersUnreachable?: string; readonly otherCluster?: string };
  /**
   * The server is part of an app, and has no operator. A full store refuses writes without an alarm that somebody must
   * disarm, a voter needs no capacity for the whole quota, and a peer may take as long to restart as an app does.
   */
  readonly isUnattended?: boolean;
}

export interface Network {
  readonly listen: Listen;
  /** Opens the connections to other machines; undefined for `net.connect`. */
  readonly connect: Connect | undefined;
  /**
   * For machines that share one port: opens a connection to the client side of the machine with this peer address.
   * Standbys and learners then forward their clients through it, and not to client URLs.
   */
  readonly connectAsClient?: (options: object) => Socket;
  /** Looks up the names of other machines; without it, `dns.lookup` does. */
  readonly lookup?: LookupFunction;
}

export const systemEnvironment: Environment = {
  disk: systemDisk,
  network: { listen: listenOnSystem, connect: undefined, lookup: systemNames.lookup },
  memoryLimit: memoryLimitOf(processMemory()),
  freeMemoryBytes: freeMemoryOf(processMemory().totalBytes),
  processUsage,
};
