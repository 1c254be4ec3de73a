import { PROTOCOL_MAX } from '@understudy/transport-ws';
import { expect, it, vi } from 'vitest';
import { PublishLoop } from '../src/member/publish-loop.js';
import type { MemberRecord } from '../src/records/member-record.js';
import { outcomeAfter } from './fake-clock.js';
import { recordOf, scriptedMember } from './scripted-member.js';

const life = { bootCount: 2, lifeId: 20 };
const protocol = { min: 1, max: PROTOCOL_MAX, versions: { min: 2, max: 5, sinceMs: 0 } };

async function publishOver(known: Partial<MemberRecord>) {
  const { member, state } = await scriptedMember();
  state.members.put(recordOf(1, { life, zone: 'west', protocol, ...known }));
  vi.spyOn(member, 'changeTable').mockRejectedValueOnce(new Error('the leader has changed'));
  const onOtherDirectory = vi.fn();
  const { joined } = new PublishLoop(member, { id: 'd1', life, version: 2 }, member.logger, onOtherDirectory);
  expect(await outcomeAfter(500, joined)).toBe('pending');
  const hasJoined = (await outcomeAfter(1000, joined)) !== 'pending';
  return { hasJoined, record: state.members.get(1), refusals: onOtherDirectory.mock.calls.length };
}

it.each([
  { directoryId: '' },
  { name: 'old' },
  { life: { bootCount: 1, lifeId: 10 } },
  { protocol: null },
  { clientUrls: ['http://old:1'] },
])('a member whose record has %o joins only when it has corrected that', async (known) => {
  expect(await publishOver(known)).toEqual({
    hasJoined: true,
    record: recordOf(1, { life, zone: 'west', protocol }),
    refusals: 0,
  });
});

it('a member never takes over the record of another data directory', async () => {
  const record = { directoryId: 'other' };
  expect(await publishOver(record)).toMatchObject({ hasJoined: false, record, refusals: 1 });
});

it.each([2, 3])('a member does not replace another incarnation with the boot count %i', async (bootCount) => {
  const other = { bootCount, lifeId: 99 };
  expect((await publishOver({ name: 'old', life: other })).record?.life).toEqual(other);
});
