// What is typed without the manual, and what is read on a terminal.
import { describe, expect, it } from 'vitest';
import { FakeCluster } from '../../../packages/client/test/fake/fake-cluster.js';
import { textTable } from '../src/output/text-table.js';
import { widthOf } from '../src/output/visible-text.js';
import { capture } from './capture.js';

describe('a word that is unknown', () => {
  it.each([
    ['gte a --prefix', '"get"'],
    ['memeber list', '"member"'],
    ['member lsit', '"member list"'],
    ['--hex snap save', '"snapshot"'],
    ['STATUS', '"status"'],
    ['members', '"member list"'],
    ['promote n4', '"member promote"'],
    ['help member ad', '"member add"'],
    ['get a --prefx', '--prefix'],
    ['--endpoint a:1 get a', '--endpoints'],
    ['get a --endpoint=a:1', '--endpoints'],
    ['member list --json', '-w json'],
    ['-o json member list', '-w'],
  ])('in "%s" is answered with %s', async (line, meant) => {
    const { code, stderr } = await capture(line.split(' '));
    expect([code, stderr.split('; did you mean ')[1]]).toEqual([1, `${meant}?\n`]);
  });
});

describe('help', () => {
  it('goes to any depth, and knows other names of commands', async () => {
    expect((await capture(['help', 'member', 'add'])).stdout).toMatch(/^Usage: ctl member add /);
    expect((await capture(['help', 'compact'])).stdout).toMatch(/^Usage: ctl compaction/);
  });

  it('lists each flag once on a terminal, and backups under maintenance', async () => {
    const { stdout } = await capture(['--help'], { columns: 80 });
    expect(stdout.match(/--endpoints/g)).toHaveLength(1);
    expect(stdout).toMatch(/ Maintenance:\n(.+\n)* {2}backup /);
  });

  it.each([['--help'], ['member'], ['member --help']])('has the commands first in "%s"', async (line) => {
    const lines = (await capture(line.split(' '))).stdout.split('\n');
    expect(lines.indexOf('Commands:')).toBeLessThan(12);
    // As scripts read it: flags above the heading, commands in the indented lines below it.
    const [above = '', below = ''] = lines.join('\n').split('\nCommands:\n');
    expect(above).toContain(' --endpoints ');
    expect(below.split(/^\S/m)[0]).toMatch(line === '--help' ? /^ {2}version /m : /^ {2}update /m);
    expect(lines.filter(({ length }) => length > 100)).toEqual([]);
  });
});

describe('a table', () => {
  const titles = ['ENDPOINT', 'RAFT APPLIED INDEX', 'URLS', 'WHY', 'ID', 'OTHER ID'];
  const row = ['10.0.0.1:2379', '7', 'http://a.example:2380,http://b.example:2380', 'far too many words '.repeat(9)];
  const rows = [[...row, '0123456789abcdef', 'fedcba9876543210']];

  it.each([100, 80, 50])('fits %i columns, and loses or breaks no word', (columns) => {
    const lines = textTable(titles, rows, columns);
    expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(columns);
    for (const word of rows.flat().flatMap((cell) => cell.split(/[ ,]/))) expect(lines.join('\n')).toContain(word);
  });

  it('has no control characters, and keeps its frame around wide ones', () => {
    const lines = textTable(['NAME'], [['a\x1b[2J\r\n\u202e'], ['東京']]);
    expect(lines[3]).toBe('| a\\x1b[2J\\r\\n\\u202e |');
    expect(new Set(lines.map(widthOf)).size).toBe(1);
  });
});

describe('with a cluster', () => {
  it('a member is named by its name, and names are completed', async () => {
    await using cluster = await FakeCluster.start(2);
    const at = `--endpoints=${cluster.endpoints[0]}`;
    const updated = await capture([at, 'member', 'promote', 'm162']);
    expect(cluster.member(0).countOf('MemberPromote')).toBeGreaterThan(0);
    expect(updated.stderr).not.toContain('no member has');
    expect((await capture(['__complete', '--', at, 'drain', 'm'])).stdout).toBe('m161\nm162\n');
    expect((await capture(['__complete', '--', 'get', '-w', 't'])).stdout).toBe('table\n');
  });

  it('compact is compaction', async () => {
    await using cluster = await FakeCluster.start(1);
    const at = `--endpoints=${cluster.endpoints[0]}`;
    await capture([at, 'put', 'a', '1']);
    expect((await capture([at, 'compact', '2'])).stdout).toBe('compacted revision 2\n');
  });
});

describe('standard input without end', () => {
  const PIECE = 'x'.repeat(65_536);

  it.each([
    ['put k', 64, 'a request has at most 67108864 bytes; see --max-request-bytes'],
    ['txn', 64, 'a request has at most 67108864 bytes; see --max-request-bytes'],
    ['put k --max-request-bytes=1048576', 1, 'a request has at most 1048576 bytes; see --max-request-bytes'],
    ['watch -i', 1, 'a line has at most 1048576 bytes'],
    ['--user=a get k', 1, 'a line has at most 1048576 bytes'],
  ])('is refused by "%s" after %i MiB', async (line, mebibytes, text) => {
    let pieces = 0;
    async function* stdin(): AsyncGenerator<string> {
      while (++pieces < 2048) yield PIECE;
    }
    // Nothing is dialled: the input is refused first.
    const { code, stderr } = await capture([...line.split(' '), '--endpoints=unix://none'], { stdin: stdin() });
    expect({ code, stderr }).toEqual({ code: 3, stderr: `Error: standard input: ${text}\n` });
    expect(pieces).toBe(16 * mebibytes + 1);
  });
});
