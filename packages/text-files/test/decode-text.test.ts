import { describe, expect, it } from 'vitest';
import { decodeLines, decodeText } from '../src/index.js';

const TEXT = 'name: Grün\nzone: 北\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

async function linesOf(...chunks: (Uint8Array | string)[]): Promise<string[]> {
  async function* source() {
    yield* chunks;
  }
  const lines: string[] = [];
  for await (const line of decodeLines(source())) lines.push(line);
  return lines;
}

describe('text is the same however it was saved', () => {
  const saved: Record<string, Buffer> = {
    'UTF-8': Buffer.from(TEXT),
    'UTF-8 with a mark': Buffer.from(`\ufeff${TEXT}`),
    'UTF-16 little endian': utf16(`\ufeff${TEXT}`),
    'UTF-16 big endian': utf16(`\ufeff${TEXT}`).swap16(),
    'with CRLF': Buffer.from(TEXT.replaceAll('\n', '\r\n')),
    'with CR': Buffer.from(TEXT.replaceAll('\n', '\r')),
  };

  it.each(Object.keys(saved))('%s', async (form) => {
    const bytes = saved[form] as Buffer;
    expect(decodeText(bytes)).toBe(TEXT);
    expect(await linesOf(bytes)).toEqual(['name: Grün', 'zone: 北']);
    // A pipe may cut it anywhere.
    expect(await linesOf(...[...bytes].map((byte) => Buffer.of(byte)))).toEqual(['name: Grün', 'zone: 北']);
  });
});

it('what is neither UTF-8 nor marked is refused, with its line', async () => {
  const latin1 = Buffer.from('a\nb\nGrün\n', 'latin1');
  expect(() => decodeText(latin1)).toThrow('line 3 is not UTF-8; save the text as UTF-8');
  await expect(linesOf('a\n', 'b\n', Buffer.from('Grün\n', 'latin1'))).rejects.toThrow('line 3 is not UTF-8');
  expect(() => decodeText(utf16('plain'))).toThrow('binary, or UTF-16 without a byte-order mark');
  expect(() => decodeText(Buffer.from('cut off: ü').subarray(0, -1))).toThrow('line 1 is not UTF-8');
});

it('the replacement character is text, unless it stands for undecodable bytes', () => {
  expect(decodeText(Buffer.from('a\ufffd'))).toBe('a\ufffd');
  expect(decodeText(utf16('\ufeffa\ufffd'))).toBe('a\ufffd');
  expect(() => decodeText(utf16('\ufeffa\n\ud800b'))).toThrow('line 2 is not UTF-8');
  expect(() => decodeText(utf16('\ufeffab').subarray(0, -1))).toThrow('line 1 is not UTF-8');
});

it('a line comes as soon as it is complete, also before the input ends', async () => {
  let end = (): void => {};
  async function* typed() {
    yield 'first\nsec';
    await new Promise<void>((resolve) => {
      end = resolve;
    });
    yield 'ond';
  }
  const lines = decodeLines(typed());
  expect(await lines.next()).toEqual({ done: false, value: 'first' });
  const second = lines.next();
  await new Promise(setImmediate);
  end();
  expect(await second).toEqual({ done: false, value: 'second' });
  expect(await lines.next()).toEqual({ done: true, value: undefined });
});

it('empty lines count, and an empty input has none', async () => {
  expect(await linesOf('a\n\n\nb')).toEqual(['a', '', '', 'b']);
  expect(await linesOf()).toEqual([]);
  expect(await linesOf('')).toEqual([]);
});
