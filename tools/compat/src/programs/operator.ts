/** What happens to a cluster over the years, as steps of a trial. */

import { setTimeout as sleep } from 'node:timers/promises';
import { shuffled } from '@understudy/testbed';
import type { Balancer } from './balancer.js';
import { addressOf, FIRST_MACHINES, type Role, type Site, TOKEN_TTL_S } from './site.js';
import type { Trial } from './trial.js';

const votes = (role: Role | undefined): boolean => role === 'leader' || role === 'voter';

export class Operator {
  readonly #site: Site;
  readonly #balancer: Balancer;
  readonly #trial: Trial;

  constructor(site: Site, balancer: Balancer, trial: Trial) {
    this.#site = site;
    this.#balancer = balancer;
    this.#trial = trial;
  }

  /** Takes every kind of step in a random order, until none of the first machines is left. */
  async replaceAll(random: () => number): Promise<void> {
    const [drained, lost, last] = shuffled(FIRST_MACHINES, random) as [number, number, number];
    const steps = [
      () => this.restartAll(),
      () => this.killLeader(),
      () => this.unplugLeader(),
      () => this.addSpareLearner(),
      () => this.add('a reader', '--reader'),
      () => this.letTokensExpire(),
      () => this.drain(drained),
      () => this.lose(lost),
    ];
    for (const step of shuffled(steps, random)) await step();
    // A new machine finds the cluster through a listed one, so the last of those stays until all are added.
    await (random() < 0.5 ? this.drain(last) : this.lose(last));
    await this.restartAll();
  }

  /** Restarts the machines in turn, as the page on upgrades says. */
  restartAll(machines = this.#site.running): Promise<void> {
    const site = this.#site;
    return this.#trial.step(`a restart of ${machines.map((n) => `n${n}`).join(', ')}`, async () => {
      for (const n of machines) {
        await site.roles(`n${n} may stop`);
        await site.stop(n, 'SIGTERM');
        await site.start(n);
      }
    });
  }

  async killLeader(): Promise<void> {
    const n = await this.#leader();
    await this.#trial.step(`the kill of the leader n${n}`, () => this.#site.stop(n, 'SIGKILL'));
    await this.#site.start(n);
  }

  async unplugLeader(): Promise<void> {
    const n = await this.#leader();
    await this.#trial.step(`unplugging the leader n${n}`, () => this.#site.plug(n, false));
    await this.#trial.step(`the return of n${n}`, () => this.#site.plug(n, true));
  }

  addSpareLearner(): Promise<void> {
    return this.add('a spare learner', '--learner', '--promote=failover');
  }

  async add(what: string, ...flags: readonly string[]): Promise<void> {
    const n = this.#site.newMachine();
    await this.#trial.step(`adding n${n} as ${what}`, async () => {
      await this.#site.ctl('member', 'add', `n${n}`, `--peer-urls=https://${addressOf(n)}:2380`, ...flags);
      await this.#start(n);
    });
    await this.#trial.startCopiesAt(n);
  }

  /** Only time lets a token expire, at each member that its client does not use. */
  letTokensExpire(): Promise<void> {
    return this.#trial.step('a pause in which tokens expire', () => sleep(TOKEN_TTL_S * 1000));
  }

  /** The drained machine is a standby for a while, and is then switched off. */
  async drain(n: number): Promise<void> {
    const site = this.#site;
    await this.#addStandby();
    await this.#trial.step(`the drain of n${n}`, async () => {
      await site.ctl('drain', `n${n}`);
      await site.roles(`n${n} is a standby`, (roles) => roles.get(n) === 'standby');
    });
    await this.#trial.step(`switching off n${n}`, () => site.switchOff(n));
  }

  /** The machine loses power for good. It stays in the member list, as it does until `removeDelay` is over. */
  async lose(n: number): Promise<void> {
    const site = this.#site;
    await this.#addStandby();
    await this.#trial.step(`the loss of n${n}`, async () => {
      await site.switchOff(n);
      await site.roles(`n${n} is replaced`, (roles) => !votes(roles.get(n)));
    });
  }

  async #addStandby(): Promise<void> {
    const n = this.#site.newMachine();
    await this.#start(n);
    await this.#site.roles(`n${n} is listed`, (roles) => roles.has(n));
  }

  async #start(n: number): Promise<void> {
    await this.#site.start(n);
    this.#balancer.reload();
  }

  async #leader(): Promise<number> {
    const roles = await this.#site.roles('there is a leader', (found) => [...found.values()].includes('leader'));
    return [...roles].find(([, role]) => role === 'leader')?.[0] as number;
  }
}
