/** Everything in a backup run: one bucket, and the clusters that write to it, all on one clock. */

import type { Archive } from '@understudy/backup';
import { ReplicatedState } from '@understudy/state-machine';
import { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { onVirtualTime } from '../machines/virtual-globals.js';
import { Random } from '../random.js';
import { BaseSite, type Totals } from '../runs/site.js';
import { VirtualClock } from '../virtual-clock.js';
import { BACKUP_URL, Bucket } from './bucket.js';
import { Cluster, type Image } from './cluster.js';
import { contentsOfMember } from './contents.js';
import { type BackupPlan, type BackupSetup, INTERVAL_MS } from './plan.js';
import { withScratchFiles } from './scratch-files.js';
import { StoreLink } from './store-link.js';
import { sendRequests } from './workload.js';

const KEY = Buffer.alloc(32, 'key');

export class Site extends BaseSite<BackupPlan> {
  readonly bucket: Bucket;
  /** The bucket as a restore reads it. */
  readonly archive: Archive;
  /** Also those that have ended. */
  readonly clusters: Cluster[] = [];

  constructor(plan: BackupPlan) {
    super(plan, new VirtualClock());
    this.bucket = new Bucket(this.clock);
    this.archive = { store: this.bucket, keys: plan.setup.isEncrypted ? [KEY] : [] };
  }

  get totals(): Totals {
    return {
      operations: new Set(this.clusters.flatMap(({ history }) => history.moments)).size,
      asked: this.counted.get('restores') ?? 0,
    };
  }

  get production(): Cluster {
    return this.clusters.findLast(({ name }) => name.startsWith('production')) as Cluster;
  }

  get running(): Cluster[] {
    return this.clusters.filter(({ hasEnded }) => !hasEnded);
  }

  /** Starts a cluster and its clients. */
  launch(
    role: 'production' | 'drill' | 'clone',
    { acknowledged, disks, history }: Image,
    schedule: Schedule = this.setup,
  ): Cluster {
    const name = `${role}-${this.clusters.length + 1}`;
    const seed = this.random.word();
    const flags = [...this.setup.flags, ...backupFlags(schedule)];
    const fleet = new Fleet({ seed, voters: disks.length, founding: 'initial-cluster', flags }, this.clock);
    const machines = fleet.add(disks.length);
    for (const [at, machine] of machines.entries()) machine.wipe(disks[at]?.clone());
    const links = new Map(machines.map((machine) => [machine, this.connect(machine, `${name}/${machine.name}`)]));
    const cluster = new Cluster(name, fleet, history.fork(), links, acknowledged);
    fleet.on('peer', ({ state }) => this.record(state, state.applied.index));
    this.clusters.push(cluster);
    this.tell(`${name} starts`);
    cluster.start();
    sendRequests(cluster, Random.of(seed, 'workload'));
    return cluster;
  }

  /** Also records the histories. A server has no option for that, so `apply` is wrapped, like the timers of Node. */
  simulate(steps: () => Promise<void>): Promise<void> {
    const { apply } = ReplicatedState.prototype;
    const record = this.record.bind(this);
    ReplicatedState.prototype.apply = function (command) {
      const result = apply.call(this, command);
      record(this, command.index);
      return result;
    };
    return onVirtualTime(this.clock, Random.of(this.setup.seed, 'globals'), async () => {
      try {
        await withScratchFiles(steps);
      } finally {
        ReplicatedState.prototype.apply = apply;
        for (const cluster of this.clusters) await cluster.end();
      }
    });
  }

  /** Advances the time. Throws if a server has failed. */
  async run(ms: number): Promise<void> {
    await this.production.fleet.run(ms);
    for (const { fleet } of this.clusters) fleet.judge();
  }

  private record(state: ReplicatedState, index: number): void {
    // Neither clients nor backups see a restored state before its revision is raised.
    if (state.ladder.pendingRaise !== null) return;
    const cluster = this.clusters.find(({ machines }) => machines.some(({ isCurrent }) => isCurrent));
    cluster?.history.record(index, this.clock.now, () => contentsOfMember(state));
  }

  private connect(machine: Machine, name: string): StoreLink {
    const random = Random.of(this.setup.seed, name);
    const link = new StoreLink(this.bucket, this.clock, random, (line) => this.tell(`${name} ${line}`));
    const { backup } = machine.config;
    // A key file would be read from the system's disk.
    if (backup) machine.config = { ...machine.config, backup: { ...backup, keys: this.archive.keys ?? [] } };
    machine.openBackupStore = () => link;
    return link;
  }
}

type Schedule = Pick<BackupSetup, 'fullIntervalMs' | 'retentionMs'>;

function backupFlags({ fullIntervalMs, retentionMs }: Schedule): string[] {
  return [
    `--backup-url=${BACKUP_URL}`,
    `--backup-interval=${INTERVAL_MS}ms`,
    `--backup-full-interval=${fullIntervalMs}ms`,
    `--backup-retention=${retentionMs}ms`,
  ];
}
