import { expect, it } from 'vitest';
import { WipedMembers } from '../src/registry/wiped-members.js';

function leader() {
  const clock = { ticks: 100, answeredAt: 95 };
  return { clock, wiped: new WipedMembers({ now: () => clock.ticks, silence: () => clock.ticks - clock.answeredAt }) };
}

it('a claim that a member was wiped counts while the member is unreachable and the machine repeats it', () => {
  const { clock, wiped } = leader();
  expect(wiped.claim(2, 'a')).toBe(true);
  clock.ticks += 40;
  expect([...wiped.within(50)]).toEqual([2]);
  clock.ticks += 40;
  expect([...wiped.within(50)]).toEqual([]);
  expect(wiped.claim(2, 'a')).toBe(true);
  expect([...wiped.within(50)]).toEqual([2]);
});

it('a machine is never believed again if the member answered after its claim, but another machine is', () => {
  const { clock, wiped } = leader();
  wiped.claim(2, 'a');
  clock.ticks = clock.answeredAt = 110;
  expect([...wiped.within(50)]).toEqual([]);
  clock.ticks = 130;
  expect(wiped.claim(2, 'b')).toBe(true);
  expect(wiped.claim(2, 'a')).toBe(false);
  expect([...wiped.within(50)]).toEqual([2]);
});
