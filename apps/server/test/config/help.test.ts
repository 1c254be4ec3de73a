import { afterEach, expect, it, vi } from 'vitest';
import { parseCommandLine, parseOwnCommandLine } from '../../src/config/command-line.js';
import { FLAGS } from '../../src/config/flags/flag-names.js';

const { isTTY } = process.stdout;

afterEach(() => {
  vi.restoreAllMocks();
  process.stdout.isTTY = isTTY;
});

function printed(parse: typeof parseCommandLine, line: string, isTerminal = true): string {
  process.stdout.isTTY = isTerminal;
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  expect(parse(line.split(' '), {}, '1.2.3')).toEqual({ kind: 'done', exitCode: 0 });
  return write.mock.calls.join('');
}

const flagsIn = (help: string) => help.match(/(?<=^ {2}--)\S+/gm);

it.each(['--help', '-h', 'start --name=a --help'])(
  '%s shows examples, the common flags, and how to see all',
  (line) => {
    const help = printed(parseOwnCommandLine, line);
    expect(help).toMatch(/^Usage: .*\n\nExamples:/);
    expect(flagsIn(help)).toHaveLength(21);
    expect(help).toContain('run "understudy help"');
  },
);

it.each([
  ['understudy help', parseOwnCommandLine, 'help'],
  ['the --help of a program that calls parseCommandLine', parseCommandLine, '--help'],
])('%s shows every flag', (_, parse, line) => {
  expect(flagsIn(printed(parse, line))).toEqual(FLAGS.map(({ name }) => name));
});

it('in a pipe, --help has every flag once, within 80 columns', () => {
  const help = printed(parseOwnCommandLine, '--help', false);
  expect(flagsIn(help)?.sort()).toEqual(FLAGS.map(({ name }) => name).sort());
  expect(help).not.toMatch(/.{81}/);
});

it('a flag that --help leaves out is still suggested', () => {
  expect(() => parseOwnCommandLine(['--snapshot-cuont=1'], {}, '')).toThrow('Did you mean --snapshot-count?');
});
