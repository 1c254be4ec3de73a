/** Corrupts log entries of a running member in place, but only those that its durable state contains. */
import { crc32c } from '@understudy/store';
import type { MemoryFile, MemoryFiles } from '@understudy/store/testing';
import { fileAt, SEGMENTS } from '../lives/member-files.js';
import type { Machine } from '../machines/machine.js';
import type { Random } from '../random.js';
import type { LogCorruptionKind } from './plan.js';
import { StateOnDisk } from './state-on-disk.js';

// See FORMAT.md of wal-level.
const HEADER_BYTES = 32;
const ITEM_BYTES = 12;
const ENTRY_PREFIX = 0x10;
/** From here on, the length of an item stands for a deletion. */
const CLEARED = 0xffff_fffe;

interface Frame {
  readonly file: MemoryFile;
  readonly at: number;
  readonly end: number;
  readonly indexes: readonly number[];
}

export class LogCorrupter {
  /** The highest corrupted index of each machine. */
  private readonly corrupted = new Map<Machine, number>();

  /** Whether the log may still have corrupted entries. Only the applied record of the state shows that they are not needed. */
  needsAppliedRecord(machine: Machine): boolean {
    if ((machine.peer?.log.firstIndex() ?? 0) > (this.corrupted.get(machine) ?? 0)) this.corrupted.delete(machine);
    return this.corrupted.has(machine);
  }

  /** False if there was nothing that could be corrupted. */
  corrupt(machine: Machine, kind: LogCorruptionKind, random: Random): boolean {
    const { peer, files } = machine;
    if (peer === null) return false;
    const applied = Math.min(peer.state.durable.index, StateOnDisk.current(files)?.applied?.index ?? 0);
    // The last write also has the term and the vote, which the state lacks.
    const isOld = (index: number): boolean =>
      index >= peer.log.firstIndex() && index <= applied && index < peer.log.lastIndex();
    const frames = [...framesOf(files)].filter(({ indexes }) => indexes.length > 0 && indexes.every(isOld));
    if (frames.length === 0) return false;
    const { file, at, end, indexes } = random.pick(frames);
    const byte = at + random.below(end - at);
    if (kind === 'lose-log-write') file.content.fill(0, at, end);
    else file.content[byte] = (file.content[byte] as number) ^ (1 << random.below(8));
    file.sync();
    this.corrupted.set(machine, Math.max(this.corrupted.get(machine) ?? 0, ...indexes));
    return true;
  }
}

function* framesOf(files: MemoryFiles): Generator<Frame> {
  for (const name of files.names(SEGMENTS)) {
    const mark = /^\d+-(\w+)\.segment$/.exec(name)?.[1];
    if (mark === undefined) continue;
    const file = fileAt(files, `${SEGMENTS}/${name}`);
    const bytes = Buffer.from(file.content);
    for (let at = bytes.indexOf(mark, 0, 'hex'); at >= 0; at = bytes.indexOf(mark, at + 1, 'hex')) {
      if (at + HEADER_BYTES > bytes.length) break;
      const items = bytes.subarray(at + HEADER_BYTES).subarray(0, bytes.readUInt32LE(at + 16) * ITEM_BYTES);
      if (crc32c(items, crc32c(bytes, 0, at, at + 28)) !== bytes.readUInt32LE(at + 28)) continue;
      yield {
        file,
        at,
        end: at + HEADER_BYTES + items.length + bytes.readUInt32LE(at + 20),
        indexes: indexesOf(items),
      };
    }
  }
}

function indexesOf(items: Buffer): number[] {
  const indexes: number[] = [];
  for (let at = 0; at < items.length; at += ITEM_BYTES) {
    const length = items.readUInt32LE(at + 8);
    if (items[at] === ENTRY_PREFIX && length > 0 && length < CLEARED) indexes.push(items.readUIntBE(at + 2, 6));
  }
  return indexes;
}
