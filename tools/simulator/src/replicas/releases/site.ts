/** The machines of a releases run, their clients, and the steps of a deploy. */
import { ClusterError, defineState, type TypedReplica } from '@understudy/cluster';
import { Random } from '../../random.js';
import type { App, ReplicaMachine } from '../fleet.js';
import { ReplicaSite } from '../replica-site.js';
import type { ReleasesPlan } from './plan.js';
import { codeOf, FAILING, type Receipt, type Release, type Shop, type ShopCommands } from './shop.js';
import type { Build } from './slips.js';

export class ReleasesSite extends ReplicaSite<ReleasesPlan, TypedReplica<Shop, ShopCommands>> {
  /** The last one that was deployed to all machines. */
  release: Release = { version: this.setup.version, features: [] };
  readonly acknowledged: (Receipt & { readonly command: string })[] = [];
  /** By id, the commands whose outcome is not known yet. */
  readonly inDoubt = new Map<string, string>();
  readonly traffic = Random.of(this.setup.seed, 'traffic');
  /** The commands that clients send in the background. */
  offered: readonly string[] = [];
  #sent = 0;

  appOf(name: string, release: Release): App {
    return this.appOfBuild(name, { version: release.version, code: codeOf(release) });
  }

  appOfBuild(name: string, { version, code }: Build): App {
    return { options: { ...this.optionsOf(name, false), version, state: defineState(code) }, lead() {} };
  }

  /** Resolves with the error; null if the command was acknowledged. */
  async send(machine: ReplicaMachine, command: string, repeatedId?: string): Promise<Error | null> {
    const id = repeatedId ?? String(++this.#sent);
    if (repeatedId === undefined) this.inDoubt.set(id, command);
    const answer = await this.call(machine, (replica) => replica.propose(command, undefined, { id }));
    if (answer instanceof Error) {
      const isRefused = answer instanceof ClusterError && answer.code === 'refused';
      if (isRefused && command === FAILING) {
        this.inDoubt.delete(id);
        this.count('commands that throw');
      } else if (isRefused) this.count('commands that are not deployed');
      return answer;
    }
    if (this.inDoubt.delete(id)) this.acknowledged.push({ ...answer, command });
    this.answered++;
    return null;
  }

  /** Its next start has this app. A fault may start it at any time. */
  async stop(machine: ReplicaMachine, app: App): Promise<void> {
    const { starts } = machine;
    const saves = this.random.chance(0.5);
    machine.app = app;
    this.note(saves ? 'stops with a save' : 'stops without a save');
    if (saves) machine.stop();
    else machine.kill();
    await this.expect('liveness', async () =>
      !machine.running || machine.starts > starts ? null : `${machine.name} does not stop`,
    );
  }

  /** Restarts one machine after the other, as the manual says. */
  async rollOut(release: Release, machines = this.random.shuffled(this.fleet.machines)): Promise<void> {
    for (const machine of machines) {
      await this.stop(machine, this.appOf(machine.name, release));
      machine.start();
      await this.awaitReady(machine);
    }
  }

  awaitReady(machine: ReplicaMachine): Promise<void> {
    return this.expect('liveness', () => this.whyRolloutWaits(machine));
  }

  async whyRolloutWaits(machine: ReplicaMachine): Promise<string | null> {
    const answer = await this.ask(machine, (replica) => replica.ready({ forRollout: true, timeoutMs: 2_000 }));
    return answer instanceof Error ? `${machine.name} holds the rollout: ${answer.message}` : null;
  }

  /** Waits until the newest command of the release is applied, with its version. */
  awaitInUse({ features, version }: Release, machine: ReplicaMachine): Promise<void> {
    return this.expect('liveness', async () => {
      const error = await this.fleet.done(this.send(machine, features.at(-1)?.name ?? 'sell'));
      return error?.message ?? (this.acknowledged.at(-1)?.version === version ? null : 'the version has not risen');
    });
  }
}
