/** The leader's syncs take 400 ms longer. The bystanders use the two other members. */
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder, type TestClusterOptions, type TestMember } from '@understudy/testbed';
import type { Comparison } from '../comparison.js';
import { leaderFirst } from '../measure.js';
import { inPairs, type PairsOptions, type Run } from '../pairs.js';
import { runPrerequisite } from '../prerequisite.js';
import { print } from '../print.js';
import { measureBystanders } from './bystanders.js';
import { startWrapped } from './wrapped-cluster.js';

const SOURCE = fileURLToPath(new URL('./delay-syncs.c', import.meta.url));
const SYNC_MS = 400;
const LEASES = 600;

const switchOf = (dataDir: string): string => `${dataDir}.slow`;

export async function benchSlowDisk(comparison: Comparison, options: PairsOptions): Promise<void> {
  const program = join(cacheFolder('bench'), 'delay-syncs');
  runPrerequisite('a C compiler and the headers of Linux 5.19 or later', 'cc', ['-pthread', '-o', program, SOURCE]);
  runPrerequisite('Linux 5.19 or later, with seccomp', program, ['0', '', 'sleep', '1']);
  // Writes through io_uring would escape the delay.
  const launcher = (dataDir: string) => ['env', 'UV_USE_IO_URING=0', program, String(SYNC_MS), switchOf(dataDir)];
  const start = (cluster: TestClusterOptions) => startWrapped(cluster, { launcher });
  await inPairs(comparison, { ...options, start }, [slowLeaderDisk]);
}

async function slowLeaderDisk(run: Run): Promise<void> {
  const [leader, ...members] = await leaderFirst(run.cluster);
  const bystanders = { members, leaseMember: members[0] as TestMember, leases: LEASES };
  await measureBystanders(run, 'slow leader disk', bystanders, async () => {
    await writeFile(switchOf(leader.dataDir), '');
    const { id, leader: leaderId } = await run.cluster.status(leader);
    if (id !== leaderId) throw new Error('the leader has changed before the fault; is the machine busy?');
  });
  const { size: syncs } = await stat(switchOf(leader.dataDir));
  if (syncs === 0) throw new Error(`no sync of ${leader.name} was delayed`);
  print(`  ${syncs} syncs of ${leader.name} were delayed; ${(await run.cluster.leader()).name} leads now`);
}
