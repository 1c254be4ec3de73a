/** Sends membership commands to the leader, one at a time, and records their intent. A command that fails rejects. */
import type { Fleet } from '../machines/fleet.js';
import type { Machine, Peer } from '../machines/machine.js';
import type { Intent } from './intent.js';

type Ladder = Peer['ladder'];
type NewMember = Omit<Parameters<Ladder['commands']['add']>[0], 'peerUrls'>;

const CALL = { raw: null, timeoutMs: 5_000 };

export class LadderOperator {
  constructor(
    private readonly fleet: Fleet,
    private readonly intent: Intent,
  ) {}

  async setPolicy(...settings: string[]): Promise<void> {
    const changed = await this.send(({ changes }) => changes.setPolicy(settings, null, CALL));
    if (!changed.ok) throw new Error(changed.text);
  }

  async add(machine: Machine, given: NewMember): Promise<void> {
    await this.send(({ commands }) => commands.add({ ...given, ...this.readmit(machine) }, CALL));
  }

  remove(id: number): Promise<void> {
    return this.dismiss(id, ({ commands }) => commands.remove(id, CALL));
  }

  drain(id: number): Promise<void> {
    return this.dismiss(id, ({ commands }) => commands.drain(id, true, CALL));
  }

  replaceByStandby(id: number): Promise<void> {
    return this.dismiss(id, ({ commands }) => commands.replaceByStandby(id, CALL));
  }

  replace(id: number, successor: Machine): Promise<void> {
    return this.dismiss(id, ({ commands }) => commands.replace(id, this.readmit(successor), CALL), true);
  }

  cancelDrain(id: number): Promise<void> {
    // A command that fails may still be applied.
    const wasDismissed = this.intent.dismissed.delete(this.urlOf(id));
    return this.send(async ({ commands, policy }) => {
      await commands.drain(id, false, CALL);
      const { voters } = this.fleet.leading.state.confState;
      const isOverSize = voters.length > Number(policy.policy.activeSize);
      if (wasDismissed && voters.includes(id) && !isOverSize) this.intent.kept.add(id);
    });
  }

  promote(id: number): Promise<void> {
    return this.send(async ({ commands }) => {
      await commands.promote(id, CALL);
    });
  }

  demote(id: number): Promise<void> {
    return this.send(async ({ commands, executor }) => {
      if (!(await commands.demote(id, CALL))) return;
      const isLeaving = executor.view().members.some((one) => one.replaces === id || (one.id === id && one.draining));
      if (!isLeaving) this.intent.kept.add(id);
    });
  }

  private dismiss(id: number, command: (ladder: Ladder) => Promise<unknown>, hasSuccessor = false): Promise<void> {
    const url = this.urlOf(id);
    return this.send(async (ladder) => {
      await command(ladder);
      this.intent.dismissed.set(url, { id, hasSuccessor });
    });
  }

  private readmit({ config: { advertisePeerUrls: peerUrls, zone } }: Machine) {
    for (const url of peerUrls) this.intent.dismissed.delete(url);
    return { peerUrls, zone };
  }

  private urlOf(id: number): string {
    return this.fleet.leading.state.members.get(id)?.peerUrls[0] ?? '';
  }

  private async send<T>(command: (ladder: Ladder) => Promise<T>): Promise<T> {
    const { leader } = this.fleet;
    if (leader === null) throw new Error('there is no leader');
    // Any command may change the wanted size, and so make a kept member surplus.
    this.intent.kept.clear();
    return this.fleet.done(leader.call(({ ladder }) => command(ladder)));
  }
}
