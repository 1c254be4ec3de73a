import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  archiveMember,
  clearStandbyInfo,
  formerMemberIds,
  newStandbyInfo,
  readStandbyInfo,
  writeStandbyInfo,
} from '@understudy/data-dir';
import type { ClusterReport, MemberView } from '@understudy/state-machine';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { clientTargets } from '../../src/forwarding/client-target.js';

function member(number: number, more: Partial<MemberView> = {}): MemberView {
  return {
    id: `000000000000000${number}`,
    name: `n${number}`,
    peerUrls: [`http://n${number}:2380`],
    clientUrls: [`http://n${number}:2379`],
    isLearner: false,
    directoryId: `d${number}`,
    registration: '',
    ...more,
  };
}

function cluster(members: readonly MemberView[], leader = 0): ClusterReport {
  const leaderId = leader === 0 ? '' : `000000000000000${leader}`;
  return { clusterId: '000000000000000c', members, leaderId, appliedIndex: 9 };
}

describe('a standby sends clients', () => {
  it('to the leader first, then to other voters; never to a learner or to itself', () => {
    const members = [member(1), member(2, { isLearner: true }), member(3), member(4)];
    const urls = (...numbers: number[]) => numbers.map((number) => `http://n${number}:2379`);
    expect(clientTargets(cluster(members, 3), [])).toEqual(urls(3, 1, 4));
    expect(clientTargets(cluster(members, 3), urls(3))).toEqual(urls(1, 4));
    expect(clientTargets(cluster(members), [])).toEqual(urls(1, 3, 4));
    expect(clientTargets(cluster(members, 2), [])).toEqual(urls(2, 1, 3, 4));
    expect(clientTargets(cluster(members, 3), urls(1, 2), true)).toEqual(['http://n3:2380', 'http://n4:2380']);
  });

  it('nowhere while no member is known, or none has published a URL', () => {
    expect(clientTargets(null, [])).toEqual([]);
    expect(clientTargets(cluster([member(1, { clientUrls: [] })], 1), [])).toEqual([]);
  });
});

describe('the data directory of a standby', () => {
  let directory: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'standby-'));
  });
  afterEach(() => rm(directory, { recursive: true }));

  it('keeps standby.json until that is cleared', async () => {
    expect(await readStandbyInfo(directory)).toBeNull();
    const info = newStandbyInfo(cluster([member(1)], 1));
    await writeStandbyInfo(directory, info);
    expect(await readStandbyInfo(directory)).toEqual(info);
    expect(await readdir(directory)).toEqual(['standby.json']);
    await clearStandbyInfo(directory);
    expect(await readStandbyInfo(directory)).toBeNull();
  });

  it.each(['', '{', '{"version":2,"registration":"00000000000000aa","cluster":null}', '{"version":1,"cluster":null}'])(
    'is refused if standby.json cannot be read: %s',
    async (text) => {
      await writeFile(join(directory, 'standby.json'), text);
      await expect(readStandbyInfo(directory)).rejects.toThrow(/standby\.json cannot be read/);
    },
  );

  it('keeps the data and the ids of the last two times that the machine was a member', async () => {
    for (const id of [0xa, 0xb, 0xc]) {
      await mkdir(join(directory, 'member'));
      await archiveMember(directory, id);
    }
    expect(await readdir(directory)).toEqual(['removed-000002-000000000000000b', 'removed-000003-000000000000000c']);
    expect(await formerMemberIds(directory)).toEqual(['000000000000000b', '000000000000000c']);
  });
});
