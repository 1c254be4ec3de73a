import { describe, expect, it } from 'vitest';
import { resolveOptions } from '../src/contracts/options.js';
import { VirtualCluster } from '../src/testing/index.js';

const IDS = [1, 2, 3];
const SEEDS = [1, 2, 3, 4, 5];

function calmCluster(seed: number, earlyFailover = true): VirtualCluster {
  const cluster = new VirtualCluster({ seed, node: { earlyFailover } });
  cluster.bootstrap(IDS);
  cluster.elect();
  cluster.time.run(6000);
  return cluster;
}

function followersOf(cluster: VirtualCluster): number[] {
  return IDS.filter((id) => id !== cluster.leader?.id);
}

/** What the leader sends to these members arrives late. */
function delay(cluster: VirtualCluster, ms: number, to = followersOf(cluster)): void {
  const leader = cluster.elect();
  for (const id of to) cluster.holdFrames(leader.id, id);
  cluster.time.run(ms);
  cluster.releaseFrames();
  cluster.time.run(1000);
}

/** The time from the leader's last word until another member leads. */
function failoverMs(cluster: VirtualCluster): number {
  const leader = cluster.elect();
  cluster.settle(cluster.propose(leader.id, 'last word'));
  const beganMs = cluster.time.now;
  cluster.partition([leader.id], followersOf(cluster));
  cluster.time.runUntil(() => cluster.leader !== leader, 20_000);
  return cluster.time.now - beganMs;
}

describe.each(SEEDS)('early failover, seed %i', (seed) => {
  it('replaces a punctual leader in little more than half the election timeout', () => {
    expect(failoverMs(calmCluster(seed))).toBeLessThan(650);
    expect(failoverMs(calmCluster(seed, false))).toBeGreaterThan(900);
  });

  it('keeps a leader that was late before, and is quick again after five calm minutes', () => {
    const cluster = calmCluster(seed);
    const { term } = cluster.elect().core;
    for (const ms of [300, 800, 600, 800]) delay(cluster, ms);
    cluster.time.run(290_000);
    delay(cluster, 800);
    expect(cluster.elect().core.term).toBe(term);
    cluster.time.run(300_000);
    expect(failoverMs(cluster)).toBeLessThan(650);
  });

  it('has one needless election at most, if the first delay is a long one', () => {
    const cluster = calmCluster(seed);
    const { term } = cluster.elect().core;
    for (let stall = 0; stall < 4; stall++) delay(cluster, 800);
    expect(cluster.elect().core.term).toBe(term + 1);
  });

  it('takes a crash with a quick restart for no delay', () => {
    const cluster = calmCluster(seed);
    const { id } = cluster.elect();
    cluster.settle(cluster.propose(id, 'last word'));
    cluster.crash(id);
    cluster.time.run(600);
    cluster.start(id);
    cluster.time.run(6000);
    cluster.settle(cluster.transfer(cluster.elect().id, id));
    cluster.time.run(3000);
    expect(failoverMs(cluster)).toBeLessThan(650);
  });

  it('keeps a leader that only a minority misses', () => {
    const cluster = calmCluster(seed);
    const { term } = cluster.elect().core;
    delay(cluster, 800, followersOf(cluster).slice(1));
    expect(cluster.elect().core.term).toBe(term);
  });

  it('waits for the whole timeout if a follower was late itself, but not if it was away', () => {
    const afterPause = (pauseMs: number): number => {
      const cluster = calmCluster(seed);
      for (const id of followersOf(cluster)) cluster.member(id).core.tick(pauseMs);
      return failoverMs(cluster);
    };
    expect(afterPause(250)).toBeGreaterThan(900);
    expect(afterPause(5000)).toBeLessThan(650);
  });

  it('waits for the whole timeout right after a start', () => {
    const cluster = new VirtualCluster({ seed, node: { earlyFailover: true } });
    cluster.bootstrap(IDS);
    expect(failoverMs(cluster)).toBeGreaterThan(900);
  });
});

it('is refused without crash failover', () => {
  expect(() => resolveOptions({ id: 1, earlyFailover: true, crashFailover: false })).toThrow(
    'option earlyFailover is on, and needs crashFailover',
  );
});
