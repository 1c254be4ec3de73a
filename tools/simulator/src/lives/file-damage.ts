/** Finds the files of log and state in a server's data directory, and damages them like those of a simulated disk. */
import { MemoryFile, type MemoryFiles, MemoryMedium } from '@understudy/store/testing';
import { HighWaterMedium } from '@understudy/wal-level/testing';
import { damageHighWater, damageRecords, type LogDamage } from '../disk/damage.js';
import { damageSegments } from '../disk/log-files.js';
import type { Random } from '../random.js';

export const STATE_DAMAGES = ['flip', 'lose', 'zero', 'older'] as const;
export type StateDamage = (typeof STATE_DAMAGES)[number];

const WAL = '/data/member/wal';
const SEGMENTS = `${WAL}/segments`;
const HIGH_WATER = [`${WAL}/high-water.0`, `${WAL}/high-water.1`];
const STATES = '/data/member/state';

/** `older` is an image of the same disk from some time ago. Returns false if there is nothing to damage. */
export function damageLog(files: MemoryFiles, older: MemoryFiles, how: LogDamage, random: Random): boolean {
  // A power cut and a damage within the lag of the high-water record are left out, as in the runs of clusters.
  for (const path of HIGH_WATER) fileAt(files, path).sync();
  if (how === 'high-water') return damageSlots(files, random);
  if (how === 'identity') {
    files.remove(`${WAL}/identity`);
    return true;
  }
  const segments = segmentsOf(files);
  if (!damageSegments(segments, segmentsOf(older), how, random)) return false;
  for (const path of segmentsOf(files).keys()) files.remove(path);
  for (const [path, content] of segments) replace(files, path, content);
  return true;
}

/** Like `damageLog`. */
export function damageState(files: MemoryFiles, older: MemoryFiles, how: StateDamage, random: Random): boolean {
  const path = `${STATES}/${Buffer.from(fileAt(files, `${STATES}/CURRENT`).content)
    .toString()
    .trim()}`;
  const medium = (how === 'older' ? older : files).get(path);
  if (!(medium instanceof MemoryMedium)) return false;
  if (how !== 'older') return damageRecords(medium, how, random);
  files.set(path, medium);
  return true;
}

function damageSlots(files: MemoryFiles, random: Random): boolean {
  const medium = new HighWaterMedium();
  const content = new Uint8Array(Buffer.concat(HIGH_WATER.map((path) => fileAt(files, path).content)));
  medium.content = content;
  const done = damageHighWater(medium, random);
  const bytes = content.length / HIGH_WATER.length;
  for (const [slot, path] of HIGH_WATER.entries())
    replace(files, path, content.slice(slot * bytes, (slot + 1) * bytes));
  return done;
}

function segmentsOf(files: MemoryFiles): Map<string, Uint8Array> {
  const paths = files.names(SEGMENTS).map((name) => `${SEGMENTS}/${name}`);
  return new Map(paths.map((path) => [path, fileAt(files, path).content]));
}

function fileAt(files: MemoryFiles, path: string): MemoryFile {
  const file = files.get(path);
  if (!(file instanceof MemoryFile)) throw new Error(`a member has no file ${path}`);
  return file;
}

function replace(files: MemoryFiles, path: string, content: Uint8Array): void {
  const file = new MemoryFile(content);
  file.sync();
  files.set(path, file);
}
