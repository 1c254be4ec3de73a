// The blocks of shell commands in a Markdown page, and the check of the output that the page shows for them.
// With RECORD_OUTPUT=1, output that differs is written into the page instead of failing the test.
import { strictEqual } from 'node:assert';
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { isSameOutput, maskedLines, type Variation } from './same-output.js';
import { PATIENCE_MS } from './wait-until.js';

export interface Block {
  readonly file: string;
  /** Among the `sh` blocks of the file, from 0. */
  readonly position: number;
  /** The `##` heading above it. */
  readonly heading: string | undefined;
  readonly commands: string;
  /** The `text` block that follows, with at most one paragraph between. */
  readonly output: string | undefined;
}

const BLOCK = /^```sh\n((?:(?!```).*\n)*)```(?:\n+(?:(?!```|#).+\n)*\n*```text\n((?:(?!```).*\n)*)```)?/dgm;
/** Each attempt starts a process. */
const REPEAT_MS = 500;
/** A recording has no expected output to wait for, so it gives the cluster this long to settle. */
const RECORD_AFTER_MS = 8_000;

export function readBlocks(file: string): Block[] {
  const text = readFileSync(file, 'utf8');
  return [...text.matchAll(BLOCK)].map(({ 1: commands = '', 2: output, index }, position) => {
    const heading = [...text.slice(0, index).matchAll(/^## (.*)/gm)].at(-1)?.[1];
    return { file, position, heading, commands, output };
  });
}

/**
 * Fails if the page shows other output for the block than was printed, and returns what was printed. For state that
 * takes a moment to settle, pass a function: it is called until its result matches.
 */
export async function expectOutput(
  block: Block,
  print: string | (() => Promise<string> | string),
  variation: Variation = {},
): Promise<string> {
  const isRecording = process.env['RECORD_OUTPUT'] === '1';
  const deadline = performance.now() + (isRecording ? RECORD_AFTER_MS : PATIENCE_MS);
  for (; ; await setTimeout(REPEAT_MS)) {
    const printed = typeof print === 'string' ? print : await print();
    if (block.output === undefined || isSameOutput(block.output, printed, variation)) return printed;
    if (typeof print !== 'string' && performance.now() < deadline) continue;
    const masked = (output: string) => maskedLines(output, variation.varies).join('\n');
    const complaint = `${block.file} shows other output for\n${block.commands}\nIt printed:\n${printed}`;
    if (isRecording) record(block, printed);
    else strictEqual(masked(printed), masked(block.output), complaint);
    return printed;
  }
}

function record({ file, position, commands }: Block, printed: string): void {
  const text = readFileSync(file, 'utf8');
  const match = [...text.matchAll(BLOCK)][position];
  const range = match?.indices?.[2];
  if (match?.[1] !== commands || range === undefined) throw new Error(`${file} has changed during the recording`);
  writeFileSync(file, `${text.slice(0, range[0])}${printed.replace(/ +$/gm, '').trimEnd()}\n${text.slice(range[1])}`);
}
