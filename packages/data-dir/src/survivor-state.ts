/**
 * Opens the state of a survivor, in a copy of its directory. A damaged state, or one that a start has set aside, is
 * rebuilt from the log or reassembled, which loses nothing. Only a salvage accepts a loss.
 */
import { basename, join } from 'node:path';
import { batchesAfter, type DataDirectory } from '@understudy/cluster/internal/directory';
import { EntryType, type SnapshotMeta } from '@understudy/raft-core';
import { isProposal, proposalView } from '@understudy/raft-node/internal';
import {
  openDamagedState,
  ReplicatedState,
  reassembleState,
  type Salvaged,
  StateDirectory,
  salvageState,
} from '@understudy/state-machine';
import type { Disk } from '@understudy/store';
import type { WalLevel } from '@understudy/wal-level';
import { ConfigError } from './config-error.js';
import { keepFaultyLogs } from './store-logs.js';

/** The folder of a member in which a salvage keeps the damaged states. Nothing deletes it. */
export const ORIGINALS = 'before-salvage';

export type RecoveryMode = 'exact' | 'salvage';

export interface SurvivorState {
  readonly state: ReplicatedState;
  /** Null if nothing is lost. */
  readonly salvaged: Salvaged | null;
}

/** Rejects with ConfigError. */
export async function openSurvivorState(
  copy: DataDirectory,
  log: WalLevel,
  disk: Disk,
  mode: RecoveryMode,
): Promise<SurvivorState> {
  const directory = await StateDirectory.open(copy.state, disk);
  await keepFaultyLogs(directory);
  const found: string[] = [];
  const state = await ReplicatedState.open({ directory, mvccOptions: {}, onDamage: (damage) => found.push(damage) });
  const { index } = state.durable;
  const fits = (at: SnapshotMeta): boolean => at.index >= log.firstIndex() - 1;
  if (fits(state.durable)) return { state, salvaged: null };
  await state.close();
  if (index > 0) await directory.startOver();
  const gap = `the state ends at ${index}, and the log begins at ${log.firstIndex()}`;
  if (directory.damaged.length === 0) throw new ConfigError(gap);

  const own = await Promise.all(directory.damaged.map((path) => openDamagedState(directory.disk, path)));
  const exact = await reassembleState({ directory, own, peers: [], fits }).finally(() =>
    Promise.all(own.map(({ close }) => close())),
  );
  if (exact.ok) return { state: await openInPlace(copy, directory, exact.path), salvaged: null };
  if (mode === 'exact') {
    const damage = found[0] ?? (index > 0 ? gap : exact.reason);
    throw new ConfigError(
      `the state is damaged, and the log does not go back far enough to build it again: ${damage}. Use another survivor or a backup, or keep the intact records with "ctl recover --salvage", which first lists the lost keys`,
    );
  }
  const salvaged = await salvage(directory, log);
  await keepOriginals(copy, directory);
  return { state: await openInPlace(copy, directory, salvaged.path), salvaged };
}

function salvage(directory: StateDirectory, log: WalLevel): Promise<Salvaged> {
  const ends = {
    firstIndex: log.firstIndex(),
    lastIndex: log.lastIndex(),
    lastTerm: Number(log.term(log.lastIndex())),
  };
  return salvageState({
    directory,
    memberId: log.identity.memberId,
    log: ends,
    commandsAfter: (index) => commandsAfter(log, index),
  }).catch((cause: Error) => {
    throw cause.name === 'StateDamageError'
      ? new ConfigError(`the state cannot be salvaged: ${cause.message}. Restore a backup`)
      : cause;
  });
}

/** The data that the state machine gets from the entries after `index`. */
async function* commandsAfter(log: WalLevel, index: number): AsyncGenerator<Uint8Array> {
  for await (const entries of batchesAfter(log, index)) {
    for (const { type, data } of entries) if (type === EntryType.Normal && isProposal(data)) yield proposalView(data);
  }
}

/** The server would discard them as soon as it has verified the salvaged state, which has less. */
async function keepOriginals({ member }: DataDirectory, directory: StateDirectory): Promise<void> {
  await directory.disk.makeFolder(join(member, ORIGINALS));
  for (const path of directory.damaged) await directory.disk.rename(path, join(member, ORIGINALS, basename(path)));
  // Only markers and saved indexes are left.
  await directory.discardDamaged();
}

async function openInPlace(copy: DataDirectory, directory: StateDirectory, path: string): Promise<ReplicatedState> {
  await directory.replaceCurrent(path);
  return ReplicatedState.open({ directory: await StateDirectory.open(copy.state, directory.disk), mvccOptions: {} });
}
