/** A cluster under load whose machines change between releases, and the features that it uses meanwhile. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client, compare, op } from '@understudy/client';
import { expectSafe, SERVER_BIN, TestCluster, type TestMember } from '@understudy/testbed';
import { expect } from 'vitest';
import { seen, setPolicy } from './ladder-status.js';
import { expectNothingLost, WriteLoad } from './write-load.js';

/** Short intervals, so that logs are compacted, snapshots sent and members compared within seconds. */
const FLAGS = [
  '--ballast-bytes=0',
  '--snapshot-count=200',
  '--snapshot-catchup-entries=50',
  '--auto-compaction-mode=periodic',
  '--auto-compaction-retention=5s',
  '--experimental-corrupt-check-time=2s',
];
const ROOT = { user: 'root', password: 'secret' };

export type Stop = 'SIGTERM' | 'SIGKILL';

export class MixedCluster {
  readonly cluster: TestCluster;
  readonly client: Client;
  readonly #load: WriteLoad;
  #rounds = 0;

  /** Three voters of the release with this executable, with users on. */
  static async start(script: string): Promise<MixedCluster> {
    const cluster = await TestCluster.prepare({ flags: FLAGS });
    await Promise.all(cluster.members.map((member) => run(member, script)));
    await using open = new Client({ endpoints: cluster.endpoints });
    await open.auth.userAdd(ROOT.user, { password: ROOT.password });
    await open.auth.userGrantRole(ROOT.user, 'root');
    await open.auth.enable();
    return new MixedCluster(cluster);
  }

  private constructor(cluster: TestCluster) {
    this.cluster = cluster;
    this.client = new Client({ endpoints: cluster.endpoints, auth: ROOT });
    this.#load = new WriteLoad(this.client, 4);
  }

  /** One after the other, with writes between them. */
  async roll(members: readonly TestMember[], script: string, stop: Stop, flags: readonly string[] = []): Promise<void> {
    for (const member of members) {
      await member.process.end(stop);
      await this.#load.more(300);
      await run(member, script, flags);
    }
  }

  async stopAll(stop: Stop): Promise<void> {
    await Promise.all(
      this.cluster.members.filter(({ process }) => process.running).map(({ process }) => process.end(stop)),
    );
  }

  async restartAll(script: string, stop: Stop, flags: readonly string[] = []): Promise<void> {
    await this.stopAll(stop);
    await Promise.all(this.cluster.members.map((member) => run(member, script, flags)));
  }

  /** Uses every kind of command while this member leads; no member ends by it. */
  async useFeatures(leader: TestMember): Promise<void> {
    const { client } = this;
    const name = `round-${this.#rounds++}`;
    await seen(`${leader.name} leads`, async () => {
      const { header, leader: id } = await client.maintenance.status(leader.clientUrl);
      if (id === header?.memberId) return true;
      await client.maintenance.moveLeader(header?.memberId ?? 0);
      return false;
    });
    const [kept, left] = await Promise.all([client.lease.grant(20), client.lease.grant(6)]);
    await client.put(`kept/${name}`, '', { lease: kept.id });
    await client.put(`left/${name}`, '', { lease: left.id });
    await client.txn({ compare: [compare.version(name, '=', 0)], success: [op.put(name, '1'), op.delete('none')] });
    await (await client.lock(name)).release();
    await client.auth.roleAdd(name);
    await setPolicy(client, { removeDelay: `${30 + this.#rounds}m` });
    // Long enough for a checkpoint of the other lease, which its renewal then clears.
    await seen('a lease ends', async () => (await client.get(`left/${name}`)).kv === undefined);
    expect((await client.lease.keepAliveOnce(kept.id)).ttl).toBe(20);
    await client.lease.revoke(kept.id);
    await client.maintenance.defragment(leader.clientUrl, { timeoutMs: 60_000 });
    await this.#load.more(100);
    const ended = this.cluster.members.filter(({ process }) => !process.running);
    expect(ended.map(({ process }) => process.output)).toEqual([]);
    expect((await client.maintenance.alarms()).alarms).toEqual([]);
  }

  /** Each voter has every write that was acknowledged so far. Returns a row of the table that the test prints. */
  async check(step: string): Promise<string> {
    await this.#load.more(50);
    const acknowledged = new Map(this.#load.acknowledged);
    await expectNothingLost(this.client, { acknowledged }, step);
    const { header } = await this.client.get('load/0');
    const hashes = await seen('all members have a hash', () =>
      Promise.all(
        this.cluster.members.slice(0, 3).map(async ({ clientUrl }) => {
          const { hash, compactRevision } = await this.client.maintenance.hashKv(clientUrl, {
            revision: header.revision,
          });
          return { hash, compactRevision };
        }),
      ).then((all) => all.every(({ compactRevision }) => compactRevision === all[0]?.compactRevision) && all),
    );
    expectSafe(`members with other keys, ${step}`, hashes.filter(({ hash }) => hash !== hashes[0]?.hash).map(String));
    return `${step}: ${acknowledged.size} acknowledged, all found`;
  }

  async stop(): Promise<void> {
    await this.client.close();
    await this.#load.stop();
    await this.cluster.stop();
  }
}

async function run(member: TestMember, script = SERVER_BIN, flags: readonly string[] = []): Promise<void> {
  member.process.useScript(script);
  member.process.start(flags);
  await member.process.answers(`${member.clientUrl}/health`);
}

/** The hash of each file in a folder, by its path. */
export function filesIn(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((file) => file.isFile());
  const paths = files.map((file) => join(file.parentPath, file.name));
  return Object.fromEntries(paths.map((path) => [path, createHash('sha256').update(readFileSync(path)).digest('hex')]));
}
