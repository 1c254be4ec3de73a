/** Damages the files of log and state in a server's data directory, like those of a simulated disk. */
import { type MemoryFiles, MemoryMedium } from '@understudy/store/testing';
import { HighWaterMedium } from '@understudy/wal-level/testing';
import { damageHighWater, damageRecords, type LogDamage } from '../disk/damage.js';
import { damageSegments } from '../disk/log-files.js';
import type { Random } from '../random.js';
import { currentState, fileAt, IDENTITY, replaceFile, SEGMENTS, WAL } from './member-files.js';

export const STATE_DAMAGES = ['flip', 'lose', 'zero', 'older'] as const;
export type StateDamage = (typeof STATE_DAMAGES)[number];

const HIGH_WATER = [`${WAL}/high-water.0`, `${WAL}/high-water.1`];

/** `older` is an image of the same disk from some time ago. Returns false if there is nothing to damage. */
export function damageLog(files: MemoryFiles, older: MemoryFiles, how: LogDamage, random: Random): boolean {
  // A power cut and a damage within the lag of the high-water record are left out, as in the runs of clusters.
  for (const path of HIGH_WATER) fileAt(files, path).sync();
  if (how === 'high-water') return damageSlots(files, random);
  if (how === 'identity') {
    files.remove(IDENTITY);
    return true;
  }
  const segments = segmentsOf(files);
  if (!damageSegments(segments, segmentsOf(older), how, random)) return false;
  for (const path of segmentsOf(files).keys()) files.remove(path);
  for (const [path, content] of segments) replaceFile(files, path, content);
  return true;
}

export function loseHighWater(files: MemoryFiles): void {
  for (const path of HIGH_WATER) files.remove(path);
}

/** Like `damageLog`. */
export function damageState(files: MemoryFiles, older: MemoryFiles, how: StateDamage, random: Random): boolean {
  const { path } = currentState(files);
  const medium = (how === 'older' ? older : files).get(path);
  if (!(medium instanceof MemoryMedium)) return false;
  const values = files.names(path).map((name) => `${path}/${name}`);
  if (how === 'flip' && values.length > 0 && random.chance(0.5)) return flipIn(files, random.pick(values), random);
  if (how !== 'older') return damageRecords(medium, how, random);
  files.set(path, medium);
  return true;
}

function flipIn(files: MemoryFiles, path: string, random: Random): boolean {
  const content = Uint8Array.from(fileAt(files, path).content);
  if (content.length === 0) return false;
  const at = random.below(content.length);
  content[at] = (content[at] as number) ^ (1 << random.below(8));
  replaceFile(files, path, content);
  return true;
}

function damageSlots(files: MemoryFiles, random: Random): boolean {
  const medium = new HighWaterMedium();
  const content = new Uint8Array(Buffer.concat(HIGH_WATER.map((path) => fileAt(files, path).content)));
  medium.content = content;
  const done = damageHighWater(medium, random);
  const bytes = content.length / HIGH_WATER.length;
  for (const [slot, path] of HIGH_WATER.entries())
    replaceFile(files, path, content.slice(slot * bytes, (slot + 1) * bytes));
  return done;
}

function segmentsOf(files: MemoryFiles): Map<string, Uint8Array> {
  const paths = files.names(SEGMENTS).map((name) => `${SEGMENTS}/${name}`);
  return new Map(paths.map((path) => [path, fileAt(files, path).content]));
}
