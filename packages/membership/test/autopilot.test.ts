import { expect, it } from 'vitest';
import { CHANGE, type LeaderStatus, type MemberChange } from '../src/autopilot/contracts.js';
import { Autopilot, type AutopilotNode, type AutopilotOptions } from '../src/index.js';

const TICK_MS = 100;
/** A killed machine counts as answering for an election timeout. */
const NOTICED_MS = 1000;
const POLICY = { activeSize: 3, failoverAfterMs: 3000, stabilizationTimeMs: 500 };

/** Member 1 as the leader of machines that answer at once, until they are killed. */
class ScriptedNode implements AutopilotNode {
  readonly id = 1;
  readonly electionTimeoutMs = 1000;
  isLeader = true;
  term = 2;
  nowMs = 0;
  voters: number[];
  learners: number[] = [];
  refusal: Error | null = null;
  /** The voters after each change. */
  readonly history: string[] = [];
  readonly warnings: string[] = [];
  readonly autopilot: Autopilot;
  readonly #machines: readonly number[];
  readonly #killed = new Map<number, { atMs: number; round: number; hasStopped: boolean }>();
  #round = 0;

  constructor(voters: number[], standbys: number[], options: AutopilotOptions = POLICY) {
    this.voters = voters;
    this.#machines = [...voters, ...standbys];
    const logger = { info: () => undefined, warn: (text: string) => this.warnings.push(text) };
    this.autopilot = new Autopilot({ node: this, logger }, options);
  }

  kill(id: number, hasStopped = false): void {
    this.#killed.set(id, { atMs: this.nowMs, round: this.#round, hasStopped });
  }

  revive(id: number): void {
    this.#killed.delete(id);
  }

  async run(durationMs: number, isDone = (): boolean => false): Promise<void> {
    for (const endMs = this.nowMs + durationMs; this.nowMs < endMs && !isDone(); this.nowMs += TICK_MS) {
      this.autopilot.tick(this.nowMs);
      await new Promise(setImmediate);
    }
  }

  status(): LeaderStatus {
    const { term, voters, learners } = this;
    const peers = [...voters, ...learners].map((id) => {
      const { atMs = this.nowMs, round = this.#round } = this.#killed.get(id) ?? {};
      const answers = { answeredMs: this.nowMs - atMs, answeredRound: round };
      return { id, match: 10, state: 'replicate', snapshot: null, recovering: false, fault: 0, ...answers } as const;
    });
    const confState = { voters, learners, votersOutgoing: [] };
    return { term, lastIndex: 10, committedInTerm: true, transferee: 0, confIndex: 3, confState, peers };
  }

  peerAddresses() {
    return this.#machines.slice(1).map((id) => {
      const hasStopped = this.#killed.get(id)?.hasStopped === true;
      return { id, urls: [`http://n${id}:1`], connected: !this.#killed.has(id), hasStopped };
    });
  }

  rollCall(): number {
    return ++this.#round;
  }

  async changeMembership({ changes }: { changes: readonly MemberChange[] }): Promise<void> {
    if (this.refusal !== null) throw this.refusal;
    const after = (ids: number[], added: number): number[] =>
      [
        ...ids.filter((id) => !changes.some(({ nodeId }) => nodeId === id)),
        ...changes.filter(({ type }) => type === added).map(({ nodeId }) => nodeId),
      ].sort();
    [this.voters, this.learners] = [after(this.voters, CHANGE.addVoter), after(this.learners, CHANGE.addLearner)];
    this.history.push(`${this.voters.join('')}/${this.learners.join('')}`);
  }

  async transferLeadership(): Promise<void> {
    this.isLeader = false;
  }
}

it('a connected standby replaces a dead voter after the delay: as a learner first, and then in one swap', async () => {
  const node = new ScriptedNode([1, 2, 3], [4, 5]);
  node.kill(4);
  await node.run(10_000);
  node.kill(3);
  await node.run(NOTICED_MS + POLICY.failoverAfterMs / 3);
  expect(node.history).toEqual([]);
  await node.run((2 * POLICY.failoverAfterMs) / 3);
  expect(node.history).toEqual(['123/5']);
  await node.run(5000);
  expect(node.history.slice(0, 2)).toEqual(['123/5', '125/3']);
  expect(node.voters).toEqual([1, 2, 5]);
});

it('no standby is activated before the delay if the voter has shut down cleanly', async () => {
  const node = new ScriptedNode([1, 2, 3], [4]);
  node.kill(3, true);
  await node.run(NOTICED_MS + POLICY.failoverAfterMs);
  expect(node.history).toEqual([]);
  await node.run(5000);
  expect(node.voters).toEqual([1, 2, 4]);
});

it('a learner becomes a standby again each time that its voter returns, but a former voter waits for the limit', async () => {
  const node = new ScriptedNode([1, 2, 3], [4], { ...POLICY, maxAutoRemovals: 0 });
  const outageOf = async (id: number, durationMs: number): Promise<void> => {
    node.kill(id);
    await node.run(durationMs);
    node.revive(id);
    await node.run(5000);
  };
  await outageOf(3, POLICY.failoverAfterMs);
  await outageOf(2, POLICY.failoverAfterMs);
  await outageOf(3, 2 * POLICY.failoverAfterMs);
  expect(node.history).toEqual(['123/4', '123/', '123/4', '123/', '123/4', '124/3']);
});

it('a learner that has died within the last election timeout gets no vote', async () => {
  const node = new ScriptedNode([1, 2, 3], [4]);
  node.kill(3);
  await node.run(10_000, () => node.learners.length > 0);
  node.kill(4);
  await node.run(10_000);
  expect([node.history[0], node.voters]).toEqual(['123/4', [1, 2, 3]]);
});

it('a new term counts an outage anew, and a follower does nothing', async () => {
  const node = new ScriptedNode([1, 2, 3], [4], { ...POLICY, warmReserve: false });
  node.kill(3);
  await node.run(POLICY.failoverAfterMs);
  node.term += 1;
  await node.run(POLICY.failoverAfterMs - TICK_MS);
  node.isLeader = false;
  await node.run(10_000);
  expect([node.history, node.autopilot.plan]).toEqual([[], null]);
});

it('a voter that nobody can replace raises one alarm, and the plan says why it waits', async () => {
  const node = new ScriptedNode([1, 2, 3], []);
  node.kill(3);
  await node.run(10_000);
  expect(node.warnings).toEqual([expect.stringContaining('n3')]);
  expect(node.autopilot.plan?.holds.map(({ reason }) => reason)).toContain('no-standby');
});

it('a change that fails is logged, and tried again at most once per election timeout', async () => {
  const node = new ScriptedNode([1, 2, 3], [4]);
  node.refusal = new Error('the disk is full');
  node.kill(3);
  await node.run(10_000, () => node.warnings.length > 0);
  await node.run(node.electionTimeoutMs - 2 * TICK_MS);
  expect(node.warnings).toEqual([expect.stringMatching(/^could not activate standby n4 .*: the disk is full$/)]);
  node.refusal = null;
  await node.run(5000);
  expect(node.voters).toEqual([1, 2, 4]);
});

it.each([
  [[1], [2, 3, 4]],
  [[1, 2, 3, 4, 5], []],
])('the voters %j and the standbys %j end as three voters and no learner', async (voters, standbys) => {
  const node = new ScriptedNode(voters, standbys);
  await node.run(20_000);
  expect([node.voters.length, node.learners]).toEqual([3, []]);
});

it.each([
  [{}, 'activeSize'],
  [{ activeSize: 'auto' }, 'activeSize'],
  [{ activeSize: 3, failoverAfterMs: 1 }, 'failoverAfter'],
  [{ activeSize: 3, failoverMs: 1000 }, 'failoverMs'],
])('the policy %j is refused by name', (options, name) => {
  expect(() => new ScriptedNode([1], [], options as AutopilotOptions)).toThrow(name);
});
