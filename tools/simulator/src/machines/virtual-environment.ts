/** The environment of a simulated process: a disk in memory and the simulated network, both on virtual time. */
import type { LookupFunction } from 'node:net';
import type { ObjectStore } from '@understudy/backup';
import type { Memory } from '@understudy/mvcc';
import type { Environment } from '@understudy/server';
import type { MemoryFiles } from '@understudy/store/testing';
import type { VirtualClock } from '../virtual-clock.js';
import { type Drive, DriveDisk } from './drive.js';
import type { ConnectOptions, Net } from './net/net.js';
import type { VirtualProcess } from './virtual-process.js';

interface Hardware extends Pick<Environment, 'processUsage'> {
  readonly clock: VirtualClock;
  readonly drive: Drive;
  readonly files: MemoryFiles;
  readonly memoryLimit?: Memory;
  readonly net: Net;
  readonly openBackupStore?: (() => ObjectStore) | null;
  readonly resolveName?: (() => readonly string[]) | null;
}

export function environmentOf(
  process: VirtualProcess,
  { clock, drive, files, memoryLimit, net, openBackupStore, processUsage, resolveName }: Hardware,
): Environment {
  const lookup: LookupFunction = (_name, { all }, done) => {
    const found = (resolveName?.() ?? []).map((address) => ({ address, family: 4 }));
    clock.after(1, () => process.run(() => done(null, all ? found : (found[0]?.address ?? ''), 4)));
  };
  return {
    disk: new DriveDisk(
      drive,
      files,
      () => clock.now,
      (queue) => (step) => clock.at(drive.doneAt(clock.now, queue), () => process.run(step)),
    ),
    ...(memoryLimit && { memoryLimit }),
    ...(processUsage && { processUsage }),
    ...(openBackupStore && { openBackupStore }),
    network: {
      ...(resolveName && { lookup }),
      listen: async (server, { port }) => net.listen(process, port, server),
      connect: (options) => net.connect(process, options as ConnectOptions),
    },
  };
}
