/** Scales a fleet of numbered replicas, as the controller of a StatefulSet does, and judges where the votes are. */
import type { Fleet } from '../machines/fleet.js';
import type { Promises } from './promises.js';
import type { Referee } from './referee.js';

export class Orchestrator {
  constructor(
    private readonly fleet: Fleet,
    private readonly referee: Referee,
    private readonly promises: Pick<Promises, 'disturbed'>,
  ) {}

  /** With null, nothing is started or stopped, and the machines cannot learn the number. */
  scale(replicas: number | null): void {
    this.promises.disturbed();
    this.fleet.replicas = replicas;
    if (replicas === null) return;
    for (const [ordinal, machine] of this.fleet.machines.entries()) {
      if (ordinal < replicas) machine.start();
      else if (machine.running) machine.stop();
    }
  }

  /** For a life without other faults: no machine has stopped with its vote. */
  look(): void {
    const voters = this.fleet.leader?.peer?.state.confState.voters ?? [];
    const gone = this.fleet.machines.find(({ running, memberId }) => !running && voters.includes(memberId));
    if (gone !== undefined) this.referee.fail('vote-handed-over', `${gone.name} has stopped, and is still a voter`);
  }

  /** Null if the machines with the lowest ordinals vote, and the others stand by. */
  unrest(): string | null {
    if (this.fleet.leader === null) return 'nobody leads';
    if (this.fleet.view.members.some(({ leaving }) => leaving != null)) return 'a member is leaving';
    const members = [...this.fleet.voters, ...this.fleet.learners].join();
    return members === 'm1,m2,m3' && this.fleet.learners.length === 0 ? null : `the members are ${members}`;
  }
}
