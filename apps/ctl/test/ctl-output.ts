// Runs `ctl` in this process, for the tests of other packages.
import { Readable } from 'node:stream';
import { run } from '../src/index.js';

/** Resolves with all that it prints. Rejects with that if the command fails. */
export async function ctl(...args: string[]): Promise<string> {
  const chunks: Uint8Array[] = [];
  const print = (bytes: Uint8Array): void => void chunks.push(bytes);
  const interrupted = new AbortController().signal;
  const code = await run(args, { stdin: Readable.from([]), stdout: print, stderr: print, env: {}, interrupted });
  const output = Buffer.concat(chunks).toString();
  if (code !== 0) throw new Error(output);
  return output;
}
