// The replicated record of backups, for a member without Raft.
import { randomUUID } from 'node:crypto';
import type { BackupLedger, Owner } from '../src/index.js';
import { TestMember } from './member.js';

type Location = BackupLedger['location'];

export class TestLedger implements BackupLedger {
  location: Location = null;
  writers: string[] = [];
  readonly writerId = randomUUID();

  constructor(private readonly member: TestMember) {}

  hasWriter = (id: string): boolean => this.writers.includes(id);

  async register(): Promise<void> {
    if (!this.hasWriter(this.writerId)) this.member.apply(() => this.writers.push(this.writerId));
  }

  async move(location: Location): Promise<void> {
    this.member.apply(() => Object.assign(this, { location }));
  }

  advance = (location: Location): Promise<void> => this.move(location);
}

export type Cluster = TestMember & { ledger: TestLedger };

export async function newCluster(ids: Partial<Owner> = {}): Promise<Cluster> {
  const member = await TestMember.open(ids);
  return Object.assign(member, { ledger: new TestLedger(member) });
}

/** Another process on a copy of the disk of a cluster that has no keys yet. */
export async function cloneOf(
  { index, ledger: { location, writers } }: Cluster,
  ids: Partial<Owner> = {},
): Promise<Cluster> {
  const clone = Object.assign(await newCluster(ids), { index });
  Object.assign(clone.ledger, { location, writers: [...writers] });
  return clone;
}
