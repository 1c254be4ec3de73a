/** How far the scrubber has come, in a small file in the database's directory. Without it, a new pass begins. */
import { join } from 'node:path';
import { crc32c } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import type { StateDirectory } from '../database/state-directory.js';

const FILE = 'SCRUB';
const VERSION = 1;

export interface PassPosition {
  /** All keys before this one are verified; latin-1. */
  readonly key: string;
  /** How many versions those have. */
  readonly versions: number;
}

export interface ScrubMark {
  readonly verifiedAtMs: number | null;
  /** Null between two passes. */
  readonly position: PassPosition | null;
}

export const NEVER_SCRUBBED: ScrubMark = { verifiedAtMs: null, position: null };

export async function readScrubMark({ disk, current }: StateDirectory): Promise<ScrubMark> {
  try {
    const text = (await readText(join(current, FILE), disk)) ?? '';
    const { mark } = JSON.parse(text) as { mark: ScrubMark };
    return text === textOf(mark) ? mark : NEVER_SCRUBBED;
  } catch {
    return NEVER_SCRUBBED;
  }
}

/** Never rejects: on a full disk, the next start only verifies more than it had to. */
export function writeScrubMark({ disk, current }: StateDirectory, mark: ScrubMark): Promise<void> {
  return writeDurably(current, FILE, textOf(mark), disk).catch(() => undefined);
}

function textOf(mark: ScrubMark): string {
  return JSON.stringify({ version: VERSION, checksum: crc32c(Buffer.from(JSON.stringify(mark))), mark });
}
