/**
 * A run of whole servers whose disks are corrupted. Every record keeps one good copy, and nobody helps: no answer may be
 * wrong, and in the end all disks must be intact and equal.
 */

import { verifyRecord } from '@understudy/mvcc';
import { RangeRequest } from '@understudy/protocol';
import { expectTolerance } from '../guarantees/tolerance.js';
import { Writes } from '../guarantees/writes.js';
import { DirectClient } from '../machines/direct-client.js';
import { type Fleet, withFleet } from '../machines/fleet.js';
import type { Machine, Peer } from '../machines/machine.js';
import { Random } from '../random.js';
import type { RunResult } from '../run.js';
import { Violation, violationOf } from '../violation.js';
import { Clients, KEYS } from './clients.js';
import { Corrupter } from './corrupter.js';
import { type CorruptionFault, type CorruptionPlan, FAULTS_MS } from './plan.js';
import { isVersion, StateOnDisk } from './state-on-disk.js';

type Trace = ((line: string) => void) | null;

const STEP_MS = 250;
const COMPACTION_STEPS = 20;
const READER_MS = 3 * STEP_MS;
const SETTLE_MS = 10_000;
const LIVENESS_MS = 180_000;
/** The log is too short to rebuild a state. */
const FLAGS = ['--snapshot-count=20', '--snapshot-catchup-entries=15'];

export async function runCorruption(plan: CorruptionPlan, trace: Trace = null): Promise<RunResult> {
  const { seed, voters, scrubIntervalMs } = plan.setup;
  const results: RunResult[] = [];
  await withFleet({ seed, voters, flags: [...FLAGS, `--scrub-interval=${scrubIntervalMs}ms`] }, async (fleet) => {
    results.push(await new CorruptionRun(fleet, plan, trace).go());
  }).catch((error: unknown) => {
    // The fleet reports the failure of a machine again at its end.
    if (results[0]?.violation == null) throw error;
  });
  return results[0] as RunResult;
}

class CorruptionRun {
  private readonly random: Random;
  private readonly writes: Writes;
  private readonly clients: Clients;
  private readonly corrupter: Corrupter;
  private readonly faults = new Map<string, number>();
  private readonly counted = new Map<string, number>();
  private readonly followed = new WeakSet<Peer>();
  private violation: Violation | null = null;
  private steps = 0;

  constructor(
    private readonly fleet: Fleet,
    private readonly plan: CorruptionPlan,
    private readonly trace: Trace,
  ) {
    this.random = Random.of(plan.setup.seed, 'clients');
    this.writes = new Writes(fleet, new DirectClient(fleet));
    this.clients = new Clients(this.random, this.writes, (text) => this.fail('right-answers', text));
    this.corrupter = new Corrupter(fleet.add(plan.setup.voters));
  }

  async go(): Promise<RunResult> {
    const broken = await this.play().then(() => null, violationOf);
    const { faults, counted, steps } = this;
    const { now, events } = this.fleet.clock;
    const { answers } = this.clients;
    const violation = broken && { invariant: broken.invariant, message: broken.message };
    const hash = (events * 31 + answers) >>> 0;
    return {
      seed: this.plan.setup.seed,
      violation,
      hash,
      simulatedMs: now,
      events,
      operations: answers,
      asked: steps,
      faults,
      counted,
    };
  }

  private async play(): Promise<void> {
    const { fleet, clients, random } = this;
    const { clock, machines } = fleet;
    for (const machine of machines) machine.start();
    await fleet.run(SETTLE_MS);
    for (let n = 0; n < KEYS; n++) await fleet.done(clients.update(random.pick(machines), n));
    await fleet.run(SETTLE_MS);
    for (const fault of this.plan.faults) clock.after(fault.at, () => this.inject(fault));
    for (const endMs = clock.now + FAULTS_MS + SETTLE_MS; clock.now < endMs; await this.step()) {
      void clients.update(random.pick(machines));
      void clients.read(random.pick(machines));
      if (this.steps % COMPACTION_STEPS === 0) void clients.compact(random.pick(machines));
    }
    await this.converge();
    await this.writes.expectReadable(machines);
    await expectTolerance(fleet, new DirectClient(fleet), machines);
  }

  private async converge(): Promise<void> {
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
    if (this.violation !== null) throw this.violation;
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
    add(this.counted, 'exports verified');
  }

  private follow({ name, peer }: Machine): void {
    if (peer === null || this.followed.has(peer)) return;
    this.followed.add(peer);
    const note = (what: string, count = 1): void => {
      add(this.counted, what, count);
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
      add(this.faults, fault.kind);
      this.tell(`${fault.kind} on ${machine.name}`);
      if ('ms' in fault) this.interrupt(machine, fault);
      else if (fault.kind === 'export') this.on(machine, (peer) => this.checkExport(peer));
      else if (fault.kind === 'defragment') this.on(machine, ({ state }) => state.defragment());
    }
  }

  private interrupt(machine: Machine, { kind, ms }: Extract<CorruptionFault, { ms: number }>): void {
    const { clock, net, machines } = this.fleet;
    clock.after(ms, () => (kind === 'isolate' ? net.heal() : machine.start()));
    if (kind === 'stop') machine.stop();
    else if (kind !== 'isolate') machine.kill({ power: kind === 'kill' });
    else {
      for (const { name } of machines.filter((other) => other !== machine)) {
        net.silence(name, machine.name);
        net.silence(machine.name, name);
      }
    }
  }

  /** The work may fail: the member may be down or corrupt. */
  private on(machine: Machine, work: (peer: Peer) => Promise<void>): void {
    machine.call(work).catch(() => undefined);
  }

  private fail(invariant: string, text: string): void {
    this.violation ??= new Violation(invariant, text);
  }

  private tell(line: string): void {
    this.trace?.(`${Math.round(this.fleet.clock.now)} ${line}`);
  }
}

function add(counts: Map<string, number>, name: string, count = 1): void {
  counts.set(name, (counts.get(name) ?? 0) + count);
}
