/** What a machine with generations keeps across restarts and modes. Earlier releases ignore the file. */
import { join } from 'node:path';
import { readText, writeDurably } from '@understudy/state-machine';
import type { Disk } from '@understudy/store';
import type { GenerationReport } from '../peers/generation-report.js';

const FILE = 'generation.json';

export interface GenerationRecord extends Pick<GenerationReport, 'replaced' | 'absentMs'> {
  /** The cluster that the machine last served, or else first knew, and its address then. */
  readonly last: { readonly clusterId: string; readonly peerUrl: string } | null;
}

const NO_RECORD: GenerationRecord = { replaced: [], absentMs: {}, last: null };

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
