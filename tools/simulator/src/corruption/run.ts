/**
 * A run of whole servers whose disks are corrupted. Every record keeps one good copy, and nobody helps: no answer may be
 * wrong, and in the end all disks must be intact and equal.
 */

import { verifyRecord } from '@understudy/mvcc';
import { RangeRequest } from '@understudy/protocol';
import { expectTolerance } from '../guarantees/tolerance.js';
import { Writes } from '../guarantees/writes.js';
import { DirectClient } from '../machines/direct-client.js';
import { Fleet } from '../machines/fleet.js';
import type { Machine, Peer } from '../machines/machine.js';
import { Random } from '../random.js';
import { FleetSite, type Totals } from '../runs/site.js';
import { simulatorOf } from '../runs/steps.js';
import { Violation } from '../violation.js';
import { Clients, KEYS } from './clients.js';
import { Corrupter } from './corrupter.js';
import { diverge } from './divergence.js';
import { type CorruptionFault, type CorruptionPlan, corruptionPlanOf, FAULTS_MS } from './plan.js';
import { isVersion, StateOnDisk } from './state-on-disk.js';

const STEP_MS = 250;
const COMPACTION_STEPS = 20;
const READER_MS = 3 * STEP_MS;
const SETTLE_MS = 10_000;
const LIVENESS_MS = 180_000;
/** The log is too short to rebuild a state. */
const FLAGS = ['--snapshot-count=20', '--snapshot-catchup-entries=15'];

class Site extends FleetSite<CorruptionPlan> {
  readonly writes: Writes;
  private readonly clients: Clients;
  private readonly corrupter: Corrupter;
  private readonly followed = new WeakSet<Peer>();
  private steps = 0;

  constructor(plan: CorruptionPlan) {
    const { seed, voters, scrubIntervalMs } = plan.setup;
    super(plan, new Fleet({ seed, voters, flags: [...FLAGS, `--scrub-interval=${scrubIntervalMs}ms`] }));
    this.random = Random.of(seed, 'clients');
    this.writes = new Writes(this.fleet, new DirectClient(this.fleet));
    this.clients = new Clients(this.random, this.writes, (text) => this.fail('right-answers', text));
    this.corrupter = new Corrupter(this.fleet.add(voters));
  }

  get totals(): Totals {
    return { operations: this.clients.answers, asked: this.steps };
  }

  async bootstrap(): Promise<void> {
    const { fleet, clients, random } = this;
    for (const machine of fleet.machines) machine.start();
    await fleet.run(SETTLE_MS);
    for (let n = 0; n < KEYS; n++) await fleet.done(clients.update(random.pick(fleet.machines), n));
    await fleet.run(SETTLE_MS);
  }

  async serveUnderFaults(): Promise<void> {
    const { clients, random } = this;
    const { clock, machines } = this.fleet;
    for (const fault of this.plan.faults) clock.after(fault.at, () => this.inject(fault));
    for (const endMs = clock.now + FAULTS_MS + SETTLE_MS; clock.now < endMs; await this.step()) {
      void clients.update(random.pick(machines));
      void clients.read(random.pick(machines));
      if (this.steps % COMPACTION_STEPS === 0) void clients.compact(random.pick(machines));
    }
  }

  async converge(): Promise<void> {
    const { fleet, clients } = this;
    const untilMs = fleet.clock.now + LIVENESS_MS;
    for (let unrest = this.unrest(); unrest !== null; unrest = this.unrest()) {
      if (fleet.clock.now >= untilMs) throw unrest;
      await this.step();
    }
    for (const machine of fleet.machines) {
      const serves = (await fleet.done(clients.read(machine, 0, KEYS))) && (await fleet.done(clients.update(machine)));
      if (!serves) this.fail('liveness', `${machine.name} does not serve`);
    }
    await this.step();
  }

  private unrest(): Violation | null {
    const { machines, leader } = this.fleet;
    let first: StateOnDisk | undefined;
    for (const { name, peer, files } of machines) {
      const [state, ...more] = StateOnDisk.all(files);
      if (peer === null || peer.member.isCorrupt || state?.corruptRecords !== 0 || more.length > 0) {
        const facts = `${state?.corruptRecords} corrupt records and ${more.length} more states`;
        return new Violation(
          'repairs-itself',
          `${name} has ${facts}; it waits for: ${peer?.member.findings.repair.obstacle}`,
        );
      }
      if (peer.state.mvcc.stats().compacting) return new Violation('compaction-ends', `${name} is still compacting`);
      first ??= state;
      const difference = state.differenceFrom(first);
      if (difference !== null) return new Violation('repairs-itself', `${name} differs: ${difference}`);
    }
    return leader !== null && this.clients.areWatchesCurrent
      ? null
      : new Violation('liveness', 'nobody leads, or a watch lacks events');
  }

  private async step(): Promise<void> {
    this.steps++;
    for (const machine of this.fleet.machines) {
      this.clients.keepWatching(machine);
      this.follow(machine);
      this.checkDisk(machine);
      this.on(machine, (peer) => this.holdReader(peer));
    }
    await this.fleet.run(STEP_MS);
  }

  /** These readers overlap, so there is never a moment without one. */
  private async holdReader({ state }: Peer): Promise<void> {
    const opened = state.mvcc.openRange(RangeRequest.create({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) }));
    await this.fleet.pause(READER_MS);
    if (opened.ok) opened.cursor.close();
  }

  private checkDisk({ name, files, peer }: Machine): void {
    const versions = StateOnDisk.all(files).map(({ medium }) => medium.view().filter(isVersion).length);
    if (Math.max(...versions) < KEYS / 2)
      this.fail('state-kept', `${name} has deleted its state before it had another`);
    const stored = StateOnDisk.current(files)?.applied?.index ?? Number.POSITIVE_INFINITY;
    const claimed = peer?.state.durable.index ?? 0;
    if (stored < claimed) this.fail('state-kept', `${name} takes index ${claimed} for durable, and has ${stored}`);
  }

  private async checkExport({ state, id }: Peer): Promise<void> {
    const view = await state.openExport();
    let records = 0;
    try {
      for await (const batch of view.batches()) {
        records += batch.length;
        if (batch.some(({ key, value }) => verifyRecord(key, value) !== null))
          this.fail('intact-copies', `member ${id} exports a corrupt record`);
      }
    } finally {
      view.close();
    }
    if (records !== view.sum.records)
      this.fail('intact-copies', `member ${id} exports ${records} of ${view.sum.records} records`);
    this.count('exports verified');
  }

  private follow({ name, peer }: Machine): void {
    if (peer === null || this.followed.has(peer)) return;
    this.followed.add(peer);
    const note = (what: string, count = 1): void => {
      this.count(what, count);
      this.tell(`${name}: ${what}: ${count}`);
    };
    if (peer.log.verdict === 'recovering') this.fail('log-kept', `${name} has given up entries that were intact`);
    if (peer.member.isStateLost) note('starts without a state');
    peer.state.on('installed', () => note('snapshots installed'));
    peer.state.integrity.on('corrupt', ({ detail }) => this.tell(`${name} finds: ${detail}`));
    peer.state.integrity.on('repaired', ({ records }) => {
      note('repairs while serving');
      note('records fetched', records);
    });
  }

  private inject(fault: CorruptionFault): void {
    for (const [position, machine] of this.fleet.machines.entries()) {
      if (fault.target !== 'all' && fault.target !== position) continue;
      if ('seed' in fault && !this.corrupter.corrupt(machine, fault.kind, Random.of(fault.seed, machine.name)))
        continue;
      this.injected(fault.kind, machine.name);
      if ('ms' in fault) this.interrupt(machine, fault);
      else if (fault.kind === 'export') this.on(machine, (peer) => this.checkExport(peer));
      else if (fault.kind === 'defragment') this.on(machine, ({ state }) => state.defragment());
    }
  }

  private interrupt(machine: Machine, { kind, ms }: Extract<CorruptionFault, { ms: number }>): void {
    const { clock, net } = this.fleet;
    clock.after(ms, () => (kind === 'isolate' ? net.heal() : machine.start()));
    if (kind === 'stop') machine.stop();
    else if (kind !== 'isolate') machine.kill({ power: kind === 'kill' });
    else this.fleet.cutOff([machine]);
  }

  /** The work may fail: the member may be down or corrupt. */
  private on(machine: Machine, work: (peer: Peer) => Promise<void>): void {
    machine.call(work).catch(() => undefined);
  }

  private fail(invariant: string, text: string): void {
    this.fleet.violated(new Violation(invariant, text));
  }
}

export const simulator = simulatorOf(corruptionPlanOf, Site, [
  (site) => site.bootstrap(),
  (site) => site.serveUnderFaults(),
  (site) => site.converge(),
  ({ fleet, writes }) => writes.expectReadable(fleet.machines),
  ({ fleet }) => expectTolerance(fleet, new DirectClient(fleet), fleet.machines),
  diverge,
]);
