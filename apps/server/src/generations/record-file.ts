/** The file with a machine's `GenerationRecord`. */
import { join } from 'node:path';
import type { Disk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import { type GenerationRecord, NO_RECORD } from './state.js';

const FILE = 'generation.json';

/** A damaged file counts as missing: the other machines have the same facts. */
export async function readGenerationRecord(dataDir: string, disk: Disk): Promise<GenerationRecord> {
  const text = await readText(join(dataDir, FILE), disk);
  try {
    return { ...NO_RECORD, ...(JSON.parse(text ?? '{}') as Partial<GenerationRecord>) };
  } catch {
    return NO_RECORD;
  }
}

export function writeGenerationRecord(dataDir: string, record: GenerationRecord, disk: Disk): Promise<void> {
  return writeDurably(dataDir, FILE, `${JSON.stringify(record)}\n`, disk);
}
