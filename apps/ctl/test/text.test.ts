import { isUtf8 } from 'node:buffer';
import { ClientError } from '@understudy/client';
import type { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { describeError } from '../src/exit-code.js';
import { formatDuration } from '../src/go-duration.js';
import { goStyleArguments } from '../src/go-style-arguments.js';
import { parseInt64, saturate } from '../src/number-argument.js';
import { hexEscaped, quoted } from '../src/output/byte-text.js';
import { humanBytes } from '../src/output/human-bytes.js';
import { stringify } from '../src/output/json-value.js';
import { buildProgram } from '../src/program.js';

describe('durations', () => {
  it.each([
    [0, '0s'],
    [0.000_5, '500ns'],
    [0.012_5, '12.5µs'],
    [1.446_696, '1.446696ms'],
    [5001, '5.001s'],
    [90_250, '1m30.25s'],
    [3_723_000, '1h2m3s'],
    [60_000, '1m0s'],
  ])('%d ms is written %s', (ms, text) => {
    expect(formatDuration(ms)).toBe(text);
  });
});

describe('numbers', () => {
  it('are 64 bits wide, in decimal or hexadecimal', () => {
    expect(parseInt64('7fffffffffffffff', 16)).toEqual({ ok: true, value: 0x7fff_ffff_ffff_ffffn });
    expect(parseInt64('-12', 10)).toEqual({ ok: true, value: -12n });
  });

  it('that are none are refused with the reason', () => {
    expect(parseInt64('zz', 16)).toEqual({ ok: false, reason: '"zz" is not a hexadecimal number' });
    expect(parseInt64('0x12', 16)).toMatchObject({ ok: false });
    expect(parseInt64('9223372036854775808', 10)).toEqual({
      ok: false,
      reason: '"9223372036854775808" does not fit in 64 bits',
    });
  });

  it('beyond what a number holds saturate', () => {
    expect(saturate(2n ** 60n)).toBe(Number.MAX_SAFE_INTEGER);
    expect(saturate(-(2n ** 60n))).toBe(-Number.MAX_SAFE_INTEGER);
  });
});

it.each([
  [0, '0 B'],
  [9, '9 B'],
  [999, '999 B'],
  [1500, '1.5 kB'],
  [20_480, '20 kB'],
  [24_576, '25 kB'],
  [1_234_567, '1.2 MB'],
  [2_147_483_648, '2.1 GB'],
])('%d bytes are %s', (bytes, text) => {
  expect(humanBytes(bytes)).toBe(text);
});

it.each([
  [Buffer.from('a"b\\c\n\t'), '"a\\"b\\\\c\\n\\t"'],
  [Buffer.from('wörld 字'), '"wörld 字"'],
  [Uint8Array.of(0, 0xff, 0xc3, 0x28), '"\\x00\\xff\\xc3("'],
  [Buffer.from('\x07\x7f\u0085\u{e0001}\u{1f600}'), '"\\a\\x7f\\u0085\\U000e0001\u{1f600}"'],
  [Buffer.from('\u200b\u{e000}'), '"\\u200b\\ue000"'],
])('%j is quoted as %s', (bytes, text) => {
  expect(quoted(bytes)).toBe(text);
});

it('exactly the valid sequences of UTF-8 are taken for characters', () => {
  const edges = [0x00, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0];
  for (let first = 0x80; first <= 0xff; first++) {
    const rests = edges.flatMap((a) => [[a], ...edges.flatMap((b) => [[a, b], ...edges.map((c) => [a, b, c])])]);
    const wrong = rests.filter((rest) => {
      const bytes = Uint8Array.of(first, ...rest);
      const beginsWithCharacter = [2, 3, 4].some((length) => isUtf8(bytes.subarray(0, length)));
      return beginsWithCharacter === quoted(bytes).startsWith(`"${hexEscaped(bytes.subarray(0, 1))}`);
    });
    expect({ first, wrong }).toEqual({ first, wrong: [] });
  }
});

it('JSON keeps every bit of an integer, and escapes what HTML would read', () => {
  expect(stringify({ a: 8_109_190_693_390_938_662n, b: ['<&>', null, true, 1], c: {} })).toBe(
    '{"a":8109190693390938662,"b":["\\u003c\\u0026\\u003e",null,true,1],"c":{}}',
  );
});

describe('command lines in the style of Go', () => {
  it('may give switches a value', () => {
    expect(goStyleArguments(['get', '--prefix=true', '--hex=false', '--limit=5', '-w=json'])).toEqual({
      words: ['get', '--prefix', '--limit=5', '-w', 'json'],
      execWords: [],
    });
  });

  it('may give a value to every flag that takes none', () => {
    const io = {
      stdin: process.stdin,
      stdout: () => undefined,
      stderr: () => undefined,
      env: {},
      interrupted: new AbortController().signal,
    };
    const context = { io, words: [], execWords: [], exitCode: 0 };
    const commandsOf = (command: Command): Command[] => [command, ...command.commands.flatMap(commandsOf)];
    const options = commandsOf(buildProgram(context)).flatMap((command) => command.options);
    const switches = options.filter(({ required, optional }) => !required && !optional);
    expect(switches.length).toBeGreaterThan(40);
    // The other names of flags that are on by default come from commander: etcdctl has only `--flag=false`.
    const own = switches.filter(
      ({ negate, long }) => !negate || !options.some((other) => `--no-${other.name()}` === long),
    );
    for (const { long } of own)
      expect(goStyleArguments(['get', `${long}=true`]).words, `${long}`).toEqual(['get', long]);
  });

  it('end their flags with --, which for a watch begins a program', () => {
    expect(goStyleArguments(['put', 'k', '--', '-v'])).toEqual({ words: ['put', 'k', '--', '-v'], execWords: [] });
    expect(goStyleArguments(['watch', 'k', '--', 'sh', '-c', 'env'])).toEqual({
      words: ['watch', 'k'],
      execWords: ['sh', '-c', 'env'],
    });
  });

  it.each([
    ['lock', 'watch', '--', './job'],
    ['put', 'watch', '--', '-5'],
    ['--user', 'watch', 'put', 'k', '--', '-5'],
    ['-w', 'json', '--endpoints=a:1', '--hex', 'put', 'watch', '--', '-5'],
  ])('keep what follows -- if watch is not the command: %s %s %s %s', (...words) => {
    expect(goStyleArguments(words)).toEqual({ words, execWords: [] });
  });

  it('may have global flags before watch', () => {
    expect(goStyleArguments(['--user', 'lock', '-w', 'json', '--hex', 'watch', 'k', '--', 'env'])).toEqual({
      words: ['--user', 'lock', '-w', 'json', '--hex', 'watch', 'k'],
      execWords: ['env'],
    });
  });
});

describe('a call that took too long', () => {
  const late = (details = {}): string =>
    describeError(new ClientError('DEADLINE_EXCEEDED', 'any text', { outcome: 'unknown', ...details }));

  it('is printed as by etcdctl, with the cause if there is one', () => {
    expect(late()).toBe('context deadline exceeded');
    expect(late({ waitedFor: 'answer', endpoint: 'a:1' })).toBe('context deadline exceeded (a:1 has not answered)');
    expect(late({ waitedFor: 'connection', cause: new Error('a:1: connect ECONNREFUSED') })).toBe(
      'context deadline exceeded (a:1: connect ECONNREFUSED)',
    );
  });
});
