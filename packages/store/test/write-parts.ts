/** Writes so many bytes in two parts to a new file, and prints the code of the error. */
import { systemDisk } from '../src/index.js';
import { writeParts } from '../src/internal/index.js';

const [path = '', length] = process.argv.slice(2);
const half = new Uint8Array(Number(length) / 2);
await systemDisk.allocate(path, 0);
writeParts(await systemDisk.openLog(path), 0, [half, half], (error: NodeJS.ErrnoException | null) => {
  process.stdout.write(error?.code ?? 'written');
});
