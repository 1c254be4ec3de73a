/** Corrupts the state of a running member, as a failing disk would. */
import { open, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { dataDirectoryOf } from '@understudy/cluster/internal/directory';

const SECTOR_BYTES = 512;

/** Flips a bit or zeroes a sector in a random file with this ending. Rejects if there is none, or it has just gone. */
export async function corruptFile(dataDir: string, ending: string, random: () => number): Promise<true> {
  const below = (limit: number): number => Math.floor(random() * limit);
  const { state } = dataDirectoryOf(dataDir);
  const database = join(state, await readFile(join(state, 'CURRENT'), 'utf8'));
  const names = (await readdir(database)).filter((name) => name.endsWith(ending));
  const file = await open(join(database, names[below(names.length)] ?? `no${ending}`), 'r+');
  try {
    const at = below((await file.stat()).size);
    const start = at - (at % SECTOR_BYTES);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(SECTOR_BYTES), 0, SECTOR_BYTES, start);
    if (random() < 0.3) buffer.fill(0);
    else buffer.writeUInt8(buffer.readUInt8(at - start) ^ (1 << below(8)), at - start);
    await file.write(buffer, 0, bytesRead, start);
    return true;
  } finally {
    await file.close();
  }
}
