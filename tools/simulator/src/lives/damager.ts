/** Damages or wipes the files of one member at a time, and only if the others are enough to repair it. */
import { isMember } from '@understudy/raft-core';
import type { Fleet } from '../machines/fleet.js';
import type { Machine, Peer } from '../machines/machine.js';
import type { Random } from '../random.js';
import type { Damage } from './fault.js';
import { damageLog, damageState, loseHighWater } from './file-damage.js';
import type { Operator } from './operator.js';
import type { Referee } from './referee.js';
import { aimed } from './target.js';

/** The age of an older copy of the files. */
const OLDER_MS = 3_000;
const LEAST_VOTERS = 3;
/** The share of the damaged logs that also lose both files of their high-water record. */
const WITH_HIGH_WATER = 0.3;

export class Damager {
  private stopped = false;

  constructor(
    private readonly fleet: Fleet,
    private readonly referee: Referee,
    private readonly operator: Operator,
    private readonly random: Random,
  ) {}

  stop(): void {
    this.stopped = true;
  }

  inject(damage: Damage): void {
    const { clock, random } = this.fleet;
    const machine = aimed(this.fleet, damage.target);
    if (machine === null) return;
    const { files, memberId } = machine;
    const older = damage.kind !== 'wipe' && damage.how === 'older' ? files.clone() : files;
    clock.after(older === files ? 0 : OLDER_MS, () => {
      if (this.stopped || machine.memberId !== memberId || !this.mayLose(machine, damage.kind === 'wipe')) return;
      machine.kill();
      clock.after(damage.ms, () => machine.start());
      if (damage.kind === 'wipe') {
        machine.wipe();
        // With `--join`, it must become a standby instead.
        machine.mayRefuse = machine.config.join.length === 0;
        this.referee.losses.wipedAtMs.set(memberId, clock.now);
        this.referee.losses.absent.add(memberId);
        this.referee.count('disks wiped');
      } else if (damage.kind === 'damage' && damageLog(files, older, damage.how, random)) {
        this.referee.losses.logs.add(memberId);
        this.referee.count('logs damaged');
        if (this.random.chance(WITH_HIGH_WATER)) {
          loseHighWater(files);
          this.referee.count('high-water records lost too');
        }
      } else if (damage.kind === 'damage-state' && damageState(files, older, damage.how, random)) {
        this.referee.losses.stateDamaged(memberId);
        this.referee.count('states damaged');
      }
    });
  }

  /** A second cluster is a disaster: the only founder makes one, and so may two that were wiped. */
  private couldFound({ config }: Machine): boolean {
    const { wipedAtMs } = this.referee.losses;
    const isAstray = ({ memberId, refusal }: Machine): boolean => refusal !== null || wipedAtMs.has(memberId);
    return config.initialCluster.length === 1 || this.fleet.machines.some(isAstray);
  }

  /** No change of the voters is under way, and each of them would know the present ones after a restart. */
  private mayLose(machine: Machine, isWipe: boolean): boolean {
    const leader = this.fleet.leader?.peer;
    if (leader == null || !this.operator.rests || this.operator.repairs) return false;
    if (isWipe && this.couldFound(machine)) return false;
    const { confState } = leader.state;
    const { voters } = confState;
    if (voters.length < LEAST_VOTERS || !isMember(confState, machine.memberId)) return false;
    if (confState.votersOutgoing.length > 0 || this.fleet.plan.actions.length > 0) return false;
    return [machine.memberId, ...voters].every((id) => {
      const state = this.fleet.member(id)?.peer?.state;
      if (state === undefined) return false;
      if (isWipe) return state.confState.voters.join() === voters.join() && hasStarted(state, machine.memberId);
      const known = state.durable.confState;
      return known.votersOutgoing.length === 0 && known.voters.join() === voters.join();
    });
  }
}

/** Until its directory is known, a member may begin again with another one. */
function hasStarted({ members }: Peer['state'], id: number): boolean {
  return (members.get(id)?.directoryId ?? '') !== '';
}
