// The output of a program that the tool runs: it goes to the tool's own, and is read only as fast as that is taken.
import type { ChildProcess } from 'node:child_process';
import type { Io } from './io.js';

export function passOutput({ stdout, stderr }: ChildProcess, io: Io): void {
  stdout?.on('data', (chunk: Buffer) => {
    io.stdout(chunk);
    if (io.drained === undefined) return;
    stdout.pause();
    void io.drained().then(() => stdout.resume());
  });
  stderr?.on('data', (chunk: Buffer) => io.stderr(chunk));
}
