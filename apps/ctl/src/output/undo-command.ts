// The command that undoes a deletion, as a line to paste into a shell.
import { isUtf8 } from 'node:buffer';
import type { DeletedRange, Deletion } from '@understudy/protocol';
import { prefixOfRange } from '@understudy/protocol/internal';
import { visible } from './visible-text.js';

const WIDER = 'that covers more keys than the request did, so check it with --dry-run';

interface Selection {
  readonly keys: readonly Uint8Array[];
  readonly flags: readonly string[];
}

/** None if the names of the keys are hidden. */
export function undoLines({ ranges, revision, isWidened }: Deletion): string[] {
  if (ranges.length === 0) return [];
  const exact = ranges.map(selectionOf);
  const commands = exact.map((each) => commandOf(isTypable(each) ? each : typablePrefix(each), revision - 1));
  return [`undo: ${[...new Set(commands)].join('; ')}`, ...(isWidened || !exact.every(isTypable) ? [WIDER] : [])];
}

function selectionOf(range: DeletedRange): Selection {
  const { key, rangeEnd } = range;
  const prefix = prefixOfRange(range);
  if (prefix !== null) return { keys: [prefix], flags: ['--prefix'] };
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return { keys: [key], flags: ['--from-key'] };
  return { keys: rangeEnd.length === 0 ? [key] : [key, rangeEnd], flags: [] };
}

/** An argument of a process is UTF-8 without NUL. */
function isArgument(bytes: Uint8Array): boolean {
  return isUtf8(bytes) && !bytes.includes(0);
}

function isTypable({ keys }: Selection): boolean {
  return keys.every(isArgument);
}

/** The narrowest selection that can be typed, and has all keys of this one. */
function typablePrefix({ keys, flags }: Selection): Selection {
  const [key = new Uint8Array(0), end = key] = keys;
  let length = 0;
  while (length < key.length && key[length] === end[length]) length++;
  while (!isArgument(key.subarray(0, length))) length--;
  return { keys: [key.subarray(0, length)], flags: flags.length === 0 ? ['--prefix'] : flags };
}

function commandOf({ keys, flags }: Selection, revision: number): string {
  const texts = keys.map((key) => Buffer.from(key).toString());
  const [words, options] = [texts.map(shellWord), [...flags, '--rev', String(revision)]];
  const looksLikeFlag = texts.some((text) => text.startsWith('-'));
  return ['ctl', 'undelete', ...(looksLikeFlag ? [...options, '--', ...words] : [...words, ...options])].join(' ');
}

/** Control characters must not reach the terminal, so a word with any is written in `$'…'`, with octal escapes. */
function shellWord(text: string): string {
  if (/^[\w./:,@-]+$/.test(text)) return text;
  if (visible(text) === text) return `'${text.replaceAll("'", "'\\''")}'`;
  const octal = (byte: number): string => `\\${byte.toString(8).padStart(3, '0')}`;
  return `$'${text.replace(/[^\w./:,@-]/gu, (char) => Array.from(Buffer.from(char), octal).join(''))}'`;
}
