// Which lines of an environment file `service install` accepts. The tests on booted hosts compare the values with systemd's.
import { expect, it } from 'vitest';
import { assignment, readEnvironment } from '../src/service/environment-syntax.js';
import { READ_AS_MEANT } from './environment-lines.js';

it.for(READ_AS_MEANT)('NAME%j is accepted', ([written, value]) => {
  expect(readEnvironment(`NAME${written}\nNEXT=1`)).toEqual({ variables: { NAME: value, NEXT: '1' }, faults: [] });
});

it.for([
  ['export KEY=hidden', '"export"'],
  ['KEY: hidden', 'neither'],
  ['set KEY=hidden', 'neither'],
  ['KEY+=hidden', 'neither'],
  ['MY-KEY=hidden', 'neither'],
  ['1KEY=hidden', 'neither'],
  ['[hidden]', 'neither'],
  ['\ufeffKEY=hidden', 'neither'],
  ['hidden', 'neither'],
  ['KEY=hidden # a note', 'after its value'],
  ['KEY="hidden" # a note', 'after its value'],
  ['KEY= # hidden', 'after its value'],
  ['KEY=hidden ; a note', 'after its value'],
  ['KEY="hidden";', 'after its value'],
  ['KEY=/hidden:$PATH', 'expands nothing'],
  ['KEY="$\u007bhidden}"', 'expands nothing'],
  ['KEY=$hidden/bin', 'expands nothing'],
  ['KEY=$(hidden)', 'expands nothing'],
  ['KEY=`hidden`', 'expands nothing'],
  ['KEY=~/hidden', 'expands nothing'],
  ['KEY="hidden', 'not closed'],
  ['KEY="hidden\nOTHER="two"', 'after a closing quote'],
  ['KEY="hidden\nOTHER=two"', 'next assignment'],
  ['KEY=hidden\\\nOTHER=two', 'next assignment'],
  ['KEY="hidden" word', 'after a closing quote'],
  ["KEY='hidden'\\''s'", 'after a closing quote'],
  ['KEY=“hidden”', 'typographic'],
  ['KEY=hidden OTHER=two', 'two assignments'],
  ['KEY=domain\\hidden', 'backslash'],
  ['KEY=hidden\u00a0', 'invisible'],
  ['KEY=hidden\ufffd', 'not UTF-8'],
  ['# hidden \\\nKEY=1', 'ignore the next line'],
])('%j is refused by its line, without its value', ([text, reason = '']) => {
  const { faults } = readEnvironment(`FIRST='two\nlines'\n\n${text}\nLAST=1\n`, 252);
  expect(faults).toMatchObject([{ line: 4, reason: expect.stringContaining(reason) }]);
  expect(JSON.stringify(faults)).not.toContain('hidden');
});

it('a backslash ends a comment harmlessly from systemd 254 on', () => {
  expect(readEnvironment('# note \\\nKEY=1', 254)).toEqual({ variables: { KEY: '1' }, faults: [] });
});

it.for(['eu-1', 'Süd', 'b#"1', "$A`b`\\c';", '~/a', '“a”'])('the written value %j is read back', (value) => {
  expect(readEnvironment(assignment('ZONE', value))).toEqual({ variables: { ZONE: value }, faults: [] });
});
