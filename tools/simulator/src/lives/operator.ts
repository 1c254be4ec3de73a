/**
 * An operator who changes the fleet by commands to the leader, like the command line tool: repeated for a while if
 * there is no leader, and given up if the cluster refuses.
 */

import type { MemberRecord } from '@understudy/cluster/internal/tables';
import { HungUp } from '../machines/base-machine.js';
import type { Fleet } from '../machines/fleet.js';
import type { Machine, Peer } from '../machines/machine.js';
import type { Command } from './fault.js';
import type { Losses } from './losses.js';
import type { Promises } from './promises.js';
import { aimed } from './target.js';

const TIMEOUT_MS = 5_000;
const RETRY_MS = 500;
const PATIENCE_MS = 15_000;
const KEEP_MS = 5_000;
/** How long the ladder has to replace a wiped member. */
const LADDER_MS = 10_000;
const CALL = { raw: null, timeoutMs: TIMEOUT_MS };
const HASTY_CALL = { raw: null, timeoutMs: 1 };

export class Operator {
  /** Successful commands. */
  done = 0;
  /** Commands that are being carried out or repeated. */
  private underWay = 0;
  private moves = 0;
  /** One move of a machine at a time. */
  private readonly moving = new Set<Machine>();

  constructor(
    private readonly fleet: Fleet,
    private readonly promises: Promises,
    private readonly losses: Losses,
  ) {}

  /** True if no command is under way that could still change the fleet. */
  get rests(): boolean {
    return this.underWay === 0;
  }

  /** True while a machine has damaged files. The voters stay as they are meanwhile, so that a quorum is left. */
  get repairs(): boolean {
    return this.losses.absent.size > 0 || this.fleet.machines.some(({ memberId }) => this.losses.has(memberId));
  }

  async executeAction(command: Command): Promise<void> {
    if (command.kind === 'transfer' || command.kind === 'compact-log' || command.kind === 'touch') {
      const machine = aimed(this.fleet, command.target);
      // Their moment matters, so they are not repeated if they fail.
      if (machine !== null) await this.tryOnce(command.kind, machine).catch(() => {});
      return;
    }
    if (this.repairs) return;
    this.underWay++;
    await this.carryOut(command);
    this.underWay--;
  }

  private async tryOnce(kind: 'transfer' | 'compact-log' | 'touch', machine: Machine): Promise<unknown> {
    if (kind === 'transfer') return this.fleet.leader?.call(({ node }) => node.transferLeadership(machine.memberId));
    if (kind === 'compact-log') {
      return machine.call(async ({ node, state }) => {
        await node.snapshot({ keepEntries: 0 });
        // It waits for a compaction turn by turn, in which no virtual time would pass.
        if (!state.mvcc.stats().compacting) await state.defragment();
      });
    }
    if (this.moving.has(machine)) return;
    return machine.call(({ id, ladder }) => ladder.commands.update(id, machine.config.advertisePeerUrls, HASTY_CALL));
  }

  private async carryOut(command: Command): Promise<void> {
    if (command.kind === 'resize') {
      await this.ask(async ({ ladder }) => {
        await ladder.changes.setPolicy([`activeSize=${command.voters}`], null, CALL);
      });
      return;
    }
    const machine = aimed(this.fleet, command.target);
    if (machine === null) return;
    const id = machine.memberId;
    if (command.kind === 'move') {
      if (this.moving.has(machine)) return;
      this.moving.add(machine);
      await this.move(machine, command.ms);
      this.moving.delete(machine);
      return;
    }
    if (command.kind === 'add' || command.kind === 'add-learner') {
      const role = command.kind === 'add' ? 'join' : 'learner';
      const peerUrls = machine.config.advertisePeerUrls;
      if (id === 0) await this.ask(({ ladder }) => ladder.commands.add({ role, peerUrls }, CALL));
    } else if (id !== 0) {
      await this.ask(({ ladder: { commands, departures } }): Promise<unknown> => {
        if (command.kind === 'leave') return departures.leave({ id, timeoutMs: PATIENCE_MS, stops: false }, CALL);
        if (command.kind === 'promote') return commands.promote(id, CALL);
        if (command.kind === 'remove') return commands.remove(id, CALL);
        return command.kind === 'drain' ? commands.drain(id, true, CALL) : commands.replaceByStandby(id, CALL);
      });
    }
  }

  /**
   * Makes sure that the members know each machine's address, also that of a machine that became a member while it
   * moved.
   */
  async keepAddresses(): Promise<void> {
    for (;;) {
      await this.fleet.pause(KEEP_MS);
      for (const machine of this.fleet.machines) {
        const { config, memberId } = machine;
        const [address = ''] = config.advertisePeerUrls;
        const members = this.fleet.leader?.peer?.state.members;
        // A standby that was activated at its former address does not take that member for itself.
        const isItsSeat = ({ directoryId, origin, peerUrls: [url = ''] }: MemberRecord): boolean =>
          origin === 'automation' && directoryId === '' && this.fleet.at(url) === machine;
        const known = memberId === 0 ? members?.list().find(isItsSeat) : members?.get(memberId);
        if (known === undefined || this.moving.has(machine) || known.peerUrls.includes(address)) continue;
        await this.ask(({ ladder }) => ladder.commands.update(known.id, config.advertisePeerUrls, CALL));
      }
    }
  }

  /** Removes members that have lost their vote with their log: they never count again under their id. */
  async removeUnproven(): Promise<void> {
    for (;;) {
      await this.fleet.pause(KEEP_MS);
      for (const { id, log } of this.fleet.peers()) {
        if (log.recovering?.voteProven !== false) continue;
        this.underWay++;
        await this.ask(({ ladder }) => ladder.commands.remove(id, CALL));
        this.underWay--;
      }
    }
  }

  /** Removes members whose disk was wiped, unless the ladder does that soon. Then empties a directory that is refused. */
  async removeWiped(): Promise<void> {
    const { absent, wipedAtMs } = this.losses;
    for (;;) {
      await this.fleet.pause(RETRY_MS);
      for (const id of absent) {
        const state = this.fleet.leader?.peer?.state;
        if (state === undefined || state.applied.term !== this.fleet.leading.node.term) continue;
        if (state.members.get(id) === undefined) absent.delete(id);
        else if (this.fleet.clock.now - (wipedAtMs.get(id) ?? 0) > LADDER_MS)
          await this.ask(({ ladder }) => ladder.commands.remove(id, CALL));
      }
      for (const machine of absent.size > 0 ? [] : this.fleet.machines) {
        if (machine.refusal === null) continue;
        machine.wipe();
        machine.start();
      }
    }
  }

  /** The member is updated first; then the machine is stopped, and started at its new address. */
  private async move(machine: Machine, downMs: number): Promise<void> {
    const { fleet } = this;
    const hostName = `${machine.name}-${++this.moves}`;
    const peerUrl = `http://${hostName}:2380`;
    const id = machine.memberId;
    const told = ({ ladder }: Peer): Promise<unknown> => ladder.commands.update(id, [peerUrl], CALL);
    // An interrupted move would leave the members with a wrong address.
    if (id !== 0 && !(await this.ask(told, Number.POSITIVE_INFINITY))) return;
    this.promises.disturbed();
    machine.kill();
    fleet.move(machine, hostName);
    // A standby at a new address refuses to start unless its flags name another machine.
    if (id === 0 && machine.config.join.length === 0 && machine.config.initialCluster.length <= 1) {
      const join = fleet.machines.flatMap((other) => (other === machine ? [] : other.config.advertisePeerUrls));
      machine.config = { ...machine.config, join, initialCluster: [] };
    }
    await fleet.pause(downMs);
    this.promises.disturbed();
    machine.start();
  }

  /** True if the command was carried out, as far as that is known. */
  private async ask(work: (peer: Peer) => Promise<unknown>, patienceMs = PATIENCE_MS): Promise<boolean> {
    const untilMs = this.fleet.clock.now + patienceMs;
    while (this.fleet.clock.now < untilMs) {
      try {
        const { leader } = this.fleet;
        if (leader !== null) {
          // A machine without power never answers.
          const gaveUp = this.fleet.pause(2 * TIMEOUT_MS).then((): never => {
            throw new HungUp(leader.name);
          });
          await Promise.race([leader.call(work), gaveUp]);
          this.done++;
          return true;
        }
      } catch (error) {
        const { outcome, retryable } = error as { outcome?: string; retryable?: boolean };
        if (!(error instanceof HungUp) && retryable !== true && outcome !== 'unknown') return false;
      }
      await this.fleet.pause(RETRY_MS);
    }
    return false;
  }
}
