import { execFileSync } from 'node:child_process';
import type { Member } from '@understudy/protocol';
import { describe, expect, it } from 'vitest';
import { addressProblems } from '../src/member-urls.js';
import { joinEnvironment, type Newcomer } from '../src/output/join-environment.js';

function member(id: number, name: string, peerUrl: string, clientUrl?: string): Member {
  return { id, name, peerUrls: [peerUrl], clientUrls: clientUrl === undefined ? [] : [clientUrl], isLearner: false };
}

function linesFor(newcomer: Newcomer, peerUrl: string, ...others: Member[]): string[] {
  const added = member(9, '', peerUrl);
  return joinEnvironment(newcomer, { header: undefined, member: added, members: [...others, added] });
}

const N1 = member(1, 'n1', 'http://10.0.0.1:2380', 'http://10.0.0.1:2379');

describe('the environment of a new member', () => {
  it.each([
    ['http://10.0.0.4:2380', N1, 'http://10.0.0.4:2379,http://127.0.0.1:2379'],
    ['http://[fd00::4]:2380', N1, 'http://[fd00::4]:2379,http://127.0.0.1:2379'],
    ['http://n4.example:2380', N1, 'http://0.0.0.0:2379'],
    ['http://10.0.0.4:2380', member(1, 'n1', 'http://10.0.0.1:2380', 'http://localhost:2379'), 'http://127.0.0.1:2379'],
    ['http://n4.example:2380', member(1, 'n1', 'http://a:2380', 'unix://socket'), 'http://127.0.0.1:2379'],
    ['http://n4.example:2380', member(1, 'n1', 'http://a:2380', 'http://0.0.0.0:2379'), 'http://0.0.0.0:2379'],
    ['http://10.0.0.4:2379', N1, 'http://10.0.0.4:2380,http://127.0.0.1:2380'],
    [
      'https://10.0.0.4:2380',
      member(1, 'n1', 'https://a:2380', 'https://a:443'),
      'https://10.0.0.4:443,https://127.0.0.1:443',
    ],
    [
      'http://127.0.0.1:22380',
      member(1, 'n1', 'http://localhost:2380', 'http://localhost:2379'),
      'http://127.0.0.1:22379',
    ],
  ])('at %s serves clients as the others do', (peerUrl, other, listened) => {
    expect(linesFor({ name: 'n4' }, peerUrl, other).at(-1)).toBe(`UNDERSTUDY_LISTEN_CLIENT_URLS="${listened}"`);
  });

  it('publishes the client URLs that are given', () => {
    expect(linesFor({ name: 'n4', clientUrls: ['http://db4:4001'] }, 'http://10.0.0.4:2380', N1).slice(-2)).toEqual([
      'UNDERSTUDY_LISTEN_CLIENT_URLS="http://0.0.0.0:4001"',
      'UNDERSTUDY_ADVERTISE_CLIENT_URLS="http://db4:4001"',
    ]);
  });

  it('tells the member from another of its name, and has no control characters', () => {
    const [, cluster] = linesFor({ name: 'n1' }, 'http://d:1', N1, member(2, '\x1b[2J\n', 'http://b:1'));
    expect(cluster).toContain('"n1=http://d:1,0000000000000001=http://10.0.0.1:2380,0000000000000002=http://b:1"');
  });

  it.skipIf(process.platform === 'win32').each(['$(echo ran)', '`echo ran`', "a'b", 'a"b', 'a\\', '$HOME!', 'a b'])(
    'gives a shell the name %s as it is',
    (name) => {
      const lines = linesFor({ name }, 'http://d:1', member(1, `${name}2`, 'http://a:1'));
      const script = `${lines.join('\n')}\nprintf %s "$UNDERSTUDY_INITIAL_CLUSTER"`;
      expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe(`${name}=http://d:1,${name}2=http://a:1`);
    },
  );
});

it('loopback is a problem only beside other machines, and 0.0.0.0 always', () => {
  const local = member(2, 'n2', 'http://localhost:2380', 'http://127.0.0.1:2379');
  expect(addressProblems([local])).toEqual([]);
  expect(addressProblems([N1, local])).toEqual([
    expect.stringMatching(/^n2 has the peer URL http:\/\/localhost:2380, .*member update n2/),
    expect.stringMatching(/^n2 has the client URL http:\/\/127.0.0.1:2379, /),
  ]);
  expect(addressProblems([N1, { ...local, name: '$(x)' }])[0]).toContain('member update 0000000000000002 ');
  expect(addressProblems([member(3, '', 'http://0.0.0.0:2380')])).toHaveLength(1);
});
