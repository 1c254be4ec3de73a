/**
 * Checks the guarantees of the fleet: to clients, to members that leave, and among the members. It works from outside,
 * without knowledge of the implementation.
 */
import type { ConfState, SnapshotMeta } from '@understudy/raft-core';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { Referee } from './referee.js';
import { ELECTION_TIMEOUT_MS } from './setup.js';

/** Deadlines are kept in whole heartbeats, and the clocks of machines differ. */
const LATE_MS = 500;
/** While a quorum is healthy, an answer takes no longer, whatever its deadline. */
const PROMPT_MS = 8 * ELECTION_TIMEOUT_MS;

interface Write {
  readonly name: string;
  readonly machine: Machine;
  readonly beganMs: number;
  readonly timeoutMs: number;
  /** How long the machine had been paused in total when the write began. */
  readonly stoodStillMs: number;
}

export class Promises {
  asked = 0;
  /** When a fault last began or ended, or when one that slows the fleet down will end. */
  private disturbedAtMs = 0;
  private readonly open = new Set<Write>();

  constructor(
    private readonly fleet: Fleet,
    private readonly referee: Referee,
  ) {
    fleet.on('leaves', (id) => this.leaves(id));
    fleet.on('dead', (id) => this.takenForDead(id));
    fleet.on('ends', () => this.disturbed());
  }

  /** For how long no fault has begun or ended, and none has slowed the fleet down. */
  get undisturbedMs(): number {
    return this.fleet.clock.now - this.disturbedAtMs;
  }

  disturbed(forMs = 0): void {
    this.disturbedAtMs = Math.max(this.disturbedAtMs, this.fleet.clock.now + forMs);
  }

  /** A write begins. Returns a function to be called when it ends. */
  begins(name: string, machine: Machine, timeoutMs: number): () => void {
    const write = { name, machine, timeoutMs, beganMs: this.fleet.clock.now, stoodStillMs: machine.stoodStillMs };
    this.open.add(write);
    return () => this.open.delete(write);
  }

  /** Called from time to time. */
  look(): void {
    const { clock, machines } = this.fleet;
    const { losses } = this.referee;
    const isHurt = ({ drive, memberId }: Machine): boolean => drive.failedWrite || losses.has(memberId);
    if (losses.absent.size > 0 || machines.some(isHurt)) this.disturbed();
    this.asked += this.open.size;
    for (const write of this.open) this.judgeDelay(write, clock.now);
  }

  private judgeDelay({ beganMs, machine, name, stoodStillMs, timeoutMs }: Write, now: number): void {
    const { disturbedAtMs } = this;
    if (!machine.serves || (machine.startedAtMs ?? now) > beganMs) return;
    // For a paused machine, that time has not passed.
    const dueMs = beganMs + timeoutMs + machine.stoodStillMs - stoodStillMs;
    if (now - dueMs > LATE_MS) {
      this.referee.fail('answered-in-time', `${machine.name} has not answered ${name} within ${timeoutMs} ms`);
    }
    if (now - Math.max(beganMs, disturbedAtMs) > PROMPT_MS && this.isWell(machine.name)) {
      const text = `${machine.name} has not answered ${name} for ${PROMPT_MS} ms, with a quorum that is well`;
      this.referee.fail('answered-in-time', text);
    }
  }

  /** That machine and a quorum are running and can reach each other, and the leader. */
  private isWell(name: string): boolean {
    const { confState } = this.latest();
    const { leader, machines, net } = this.fleet;
    // Its earlier connections keep a leader in office that has no file descriptor for a new one.
    if (leader?.serves === true && !net.hasRoom(leader.name) && net.talks(name, leader.name)) return false;
    const up = machines.filter(
      (machine) => machine.serves && net.hasRoom(machine.name) && net.talks(name, machine.name),
    );
    if (!up.some((machine) => machine.name === name)) return false;
    if (!up.every((one) => up.every((other) => net.talks(one.name, other.name)))) return false;
    const ids = new Set(up.map(({ memberId }) => memberId));
    return hasQuorum(confState, ids);
  }

  private latest(): { readonly confState: ConfState; readonly index: number } {
    let latest: Pick<SnapshotMeta, 'confState' | 'index'> = { confState: NOBODY, index: -1 };
    for (const { applied, peer } of this.fleet.machines) {
      const known = peer?.state.applied ?? applied;
      if (known !== null && known.index > latest.index) latest = known;
    }
    return latest;
  }

  /** The others need the vote of an outgoing voter to leave the joint configuration. */
  private leaves(id: number): void {
    this.asked++;
    const { confState, index } = this.latest();
    if (![...confState.voters, ...confState.votersOutgoing].includes(id)) return;
    this.referee.fail('leaves-when-free', `member ${id} stops for good, and votes in the configuration of ${index}`);
  }

  private takenForDead(id: number): void {
    this.asked++;
    const machine = this.fleet.member(id);
    if (machine?.peer == null || this.fleet.clock.now - machine.peerSinceMs < ELECTION_TIMEOUT_MS) return;
    this.referee.fail('dead-is-dead', `the process of ${machine.name} is taken for dead, and runs`);
  }
}

const NOBODY: ConfState = { voters: [], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };

function hasQuorum({ voters, votersOutgoing }: ConfState, ids: ReadonlySet<number>): boolean {
  const has = (set: readonly number[]): boolean =>
    set.length === 0 || 2 * set.filter((id) => ids.has(id)).length > set.length;
  return voters.length > 0 && has(voters) && has(votersOutgoing);
}
