import { lacks } from '@understudy/testbed';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ForwardingCheck } from '../../src/forwarding/forwarding-check.js';
import { SecuredCluster } from '../security/secured-cluster.js';
import { SETUPS } from '../security/setups.js';

function startCheck() {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
  const world = { down: new Set<string>(), isRegistered: true, asked: [] as string[], faults: [] as unknown[] };
  const check = new ForwardingCheck({
    targets: () => ['leader', 'follower'],
    isRegistered: () => world.isRegistered,
    ask: async (url) => {
      world.asked.push(url);
      return world.down.has(url) ? 'ECONNREFUSED' : null;
    },
    onChange: (fault) => world.faults.push(fault),
  });
  onTestFinished(() => {
    check.stop();
    vi.useRealTimers();
  });
  /** Probes once a second, and returns the distinct answers. */
  const probeFor = async (seconds: number): Promise<unknown[]> => {
    const answers = new Set<string | null>();
    for (let second = 0; second < seconds; second++) {
      await vi.advanceTimersByTimeAsync(1000);
      answers.add(await check.whyNotReady());
    }
    return [...answers];
  };
  return { check, world, probeFor };
}

const BOTH_REFUSE = 'follower: ECONNREFUSED; leader: ECONNREFUSED';

describe("a standby's check of forwarding", () => {
  it('asks twice a minute, and spares the leader', async () => {
    const { world } = startCheck();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(world.asked).toEqual(['follower', 'follower']);
  });

  it('is not ready before its first success', async () => {
    const { check, world } = startCheck();
    world.down = new Set(['leader', 'follower']);
    expect(await check.whyNotReady()).toBe(BOTH_REFUSE);
    world.down.clear();
    expect(await check.whyNotReady()).toBeNull();
  });

  it('stays ready through a rolling restart, a short outage, and a time without a leader', async () => {
    const { world, probeFor } = startCheck();
    const steps = [
      [['follower'], 20],
      [['leader'], 20],
      [['leader', 'follower'], 4],
      [[], 10],
    ] as const;
    for (const [down, seconds] of steps) {
      world.down = new Set(down);
      expect(await probeFor(seconds)).toEqual([null]);
    }
    Object.assign(world, { isRegistered: false, down: new Set(['leader', 'follower']) });
    expect(await probeFor(30)).toEqual([null]);
    expect(world.faults).toEqual([]);
  });

  it('reports a failure that lasts, and its end', async () => {
    const { world, probeFor } = startCheck();
    await probeFor(1);
    world.down = new Set(['leader', 'follower']);
    expect(await probeFor(12)).toEqual([null, BOTH_REFUSE]);
    world.down.clear();
    expect((await probeFor(6)).at(-1)).toBeNull();
    expect(world.faults).toEqual([BOTH_REFUSE, null]);
  });
});

it.skipIf(lacks('openssl'))(
  'a standby whose certificate the voters refuse is not ready, is named by the status, and still becomes a member',
  { tags: ['slow'], timeout: 60_000 },
  async () => {
    const cluster = await SecuredCluster.start({
      ...SETUPS['client certificates']?.settings,
      'client-cert-allowed-cn': 'root',
    });
    onTestFinished(() => cluster.end());
    await cluster.admin.ladder.pause();
    await cluster.restart(cluster.third);
    const { server } = cluster.third;
    await server.joined;
    const answer = await fetch(`${server.metricsUrls[0]}/readyz`);
    expect([answer.status, await answer.text()]).toEqual([503, expect.stringContaining('cannot forward clients')]);
    await expect.poll(cluster.problems, { timeout: 20_000 }).toContain('n3 warning cannot-forward');
    await cluster.admin.ladder.resume();
    await expect.poll(() => server.mode, { timeout: 20_000 }).toBe('peer');
  },
);
