/** Finds the position of a state that is not open, and may be damaged. It changes no file. */
import type { SnapshotMeta } from '@understudy/raft-core';
import type { Disk } from '@understudy/store';
import { APPLIED_KEY, decodeAppliedRecord } from '../database/applied-record.js';
import { findDatabases } from '../database/state-directory.js';
import { DamagedState } from './damaged-state.js';

/**
 * The last entry of the database in use. If that has none, the latest of the others in `root`, from which a reassembly or
 * a salvage would start. Index 0 if there is none.
 */
export async function readAppliedEntry(disk: Disk, root: string): Promise<Pick<SnapshotMeta, 'index' | 'term'>> {
  const { all, current } = await findDatabases(disk, root);
  const inUse = current === undefined ? null : await appliedOf(disk, current);
  if (inUse !== null) return inUse;
  const others = await Promise.all(all.filter((path) => path !== current).map((path) => appliedOf(disk, path)));
  return others.filter((found) => found !== null).sort((a, b) => b.index - a.index)[0] ?? { index: 0, term: 0 };
}

async function appliedOf(disk: Disk, path: string): Promise<SnapshotMeta | null> {
  const state = await DamagedState.open(disk, path);
  const [record] = await state.get([APPLIED_KEY]).finally(state.close);
  const applied = record === undefined ? null : decodeAppliedRecord(record.value);
  return applied?.index === 0 ? null : applied;
}
