import { Client } from '@understudy/client';
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import type { LeaderCalls } from '../../src/dispatch/leader-calls.js';
import type { Member } from '../../src/member/member.js';
import { LeaderState } from '../../src/status/state/leader-state.js';
import { MemberReports } from '../../src/status/state/member-reports.js';
import { type LoneServer, startLoneServer } from '../lone-server.js';

let lone: LoneServer;
beforeAll(async () => {
  lone = await startLoneServer(['--election-timeout=5000']);
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => lone.end());

it('the read of a readiness probe may take three election timeouts', async () => {
  const barrier = vi.spyOn(lone.services.member, 'readBarrier');
  await fetch(`${lone.clientUrl}/readyz`);
  expect(barrier).toHaveBeenCalledWith({ raw: null, timeoutMs: 15_000 });
});

it('the report of a member may take an election timeout', async () => {
  const { config, state } = lone.services.member;
  const ask = vi.fn().mockResolvedValue({ samples: [] });
  await new MemberReports({ id: 1, config, state } as Member, { ask } as unknown as LeaderCalls, ask).ask();
  expect(ask.mock.lastCall?.at(-1)).toBe(5000);
});

it('while a slow leader is awaited, observers keep their stream and get the last state with its age', async () => {
  const client = new Client({ endpoints: [lone.clientUrl] });
  onTestFinished(() => client.close());
  for await (const { state, lost } of client.ladder.observe()) {
    vi.spyOn(LeaderState.prototype, 'assemble').mockReturnValue(Promise.withResolvers<never>().promise);
    expect([state.confirmed, lost]).toEqual([true, undefined]);
    if (state.ageMs > 3500) break;
  }
}, 20_000);
