/** Opens the segments in a folder. */

import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Disk } from '@understudy/store';
import { DiskSegments, readSegmentName, type SegmentName, segmentFile } from './disk-segments.js';
import { type ScannedSegments, SegmentScan, type WrittenFrame } from './segment-scan.js';
import { SegmentStore } from './segment-store.js';

const SIZES = { firstBytes: 256 * 1024, maxBytes: 2 * 1024 * 1024, largeFrameBytes: 32 * 1024 };

export interface OpenSegmentsDeps {
  readonly disk: Disk;
  readonly defer: (task: () => void) => void;
}

export interface OpenSegmentsOptions {
  readonly folder: string;
  /** 16 random hex digits, for a new log. */
  readonly newMark: string;
}

/** The segments in a folder, oldest first. */
export async function listSegments(disk: Disk, folder: string): Promise<readonly SegmentName[]> {
  const names = (await disk.list(folder)).map(readSegmentName).filter((name) => name !== null);
  return names.sort((a, b) => a.segment - b.segment || (a.mark < b.mark ? -1 : 1));
}

/** Makes the first segment if there is none. */
export async function openSegments(deps: OpenSegmentsDeps, options: OpenSegmentsOptions): Promise<SegmentStore> {
  const { disk } = deps;
  const { folder, newMark } = options;
  if ((await listSegments(disk, folder)).length === 0) {
    await disk.makeFolder(folder);
    await disk.allocate(join(folder, segmentFile(1, newMark)), SIZES.firstBytes);
  }
  return openExisting(deps, folder, { readOnly: false });
}

/** Opens segments to read them, and changes nothing. There must be one. */
export function readSegments(deps: OpenSegmentsDeps, folder: string): Promise<SegmentStore> {
  return openExisting(deps, folder, { readOnly: true });
}

async function openExisting(
  { disk, defer }: OpenSegmentsDeps,
  folder: string,
  { readOnly }: { readonly readOnly: boolean },
): Promise<SegmentStore> {
  const found = await listSegments(disk, folder);
  const mark = found.at(-1)?.mark ?? '';
  const device = new DiskSegments({ disk }, { folder, mark, spareBytes: SIZES.maxBytes, readOnly });
  if (!readOnly) await device.spares.load();
  const scan = new SegmentScan(Buffer.from(mark, 'hex'));
  const segments: { segment: number; bytes: number }[] = [];
  let scanned: ScannedSegments;
  try {
    for (const { segment } of found.filter((name) => name.mark === mark)) {
      const bytes = (await disk.read(join(folder, segmentFile(segment, mark)))) ?? new Uint8Array();
      scan.add(segment, bytes);
      await device.open(segment, bytes.length);
      segments.push({ segment, bytes: bytes.length });
    }
    scanned = scan.finish();
    // Written again, so that nothing is relied on that is not on the disk.
    if (scanned.last !== null && !readOnly) await rewrite(device, scanned.last);
  } catch (error) {
    await device.closeFiles();
    throw error;
  }
  const start = { mark: Buffer.from(mark, 'hex'), scanned, segments, sizes: SIZES };
  return new SegmentStore({ device, defer }, start);
}

function rewrite(device: DiskSegments, { segment, position, bytes }: WrittenFrame): Promise<void> {
  return promisify(device.write).call(device, segment, position, bytes);
}
