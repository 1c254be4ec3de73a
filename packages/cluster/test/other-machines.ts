/** The machines that an identity check finds: their reports, and peer ports that answer with them. */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import type { IdentityOptions } from '../src/member/local-machine.js';
import { PLAIN_DIAL } from '../src/net/dial.js';
import { machineHeaders } from '../src/peers/cluster-memory.js';
import { formatId } from '../src/records/member-id.js';
import { type MemberRecord, newMemberRecord } from '../src/records/member-record.js';
import { type ClusterReport, memberView } from '../src/records/member-view.js';
import { DEFAULT_ADVICE } from '../src/runtime/advice.js';
import { MemberTable } from '../src/tables/member-table.js';

export const CLUSTER_ID = 7;
/** The address of member 1, whose check is tested. It never dials itself. */
export const HERE = 'http://here.invalid:2380';
export const dials = () => ({ peer: PLAIN_DIAL, client: PLAIN_DIAL });

export function voter(id: number, url: string, directoryId = String(id).repeat(32)): MemberRecord {
  return { ...newMemberRecord({ id, peerUrls: [url] }), directoryId };
}

export function stateOf(records: readonly MemberRecord[]) {
  const members = new MemberTable();
  for (const record of records) members.put(record);
  const voters = records.map(({ id }) => id);
  const confState = { voters, votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };
  return { members, confState, applied: { index: 0 }, standbys: { list: () => [] } };
}

/** Also stops the clock: no survey times out, and none is due until the test advances it. */
export async function optionsWith(given: Partial<IdentityOptions>): Promise<IdentityOptions> {
  const dataDir = await mkdtemp(join(tmpdir(), 'identity-'));
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(async () => {
    vi.useRealTimers();
    await rm(dataDir, { recursive: true });
  });
  const addresses = {
    peerUrls: [HERE],
    namedUrls: [],
    restartUrls: null,
    successors: 'recorded' as const,
    hasDynamicAddresses: false,
  };
  const timing = { electionTimeoutMs: 1000, heartbeatIntervalMs: 100 };
  return { ...addresses, dataDir, advice: DEFAULT_ADVICE, mayJoin: false, ...timing, ...given };
}

/** A peer port that drops each request until `runs` is called. */
export async function otherMachine() {
  let answer: { headers: Record<string, string>; report?: ClusterReport } | null = null;
  const server = createServer((_, response) => {
    machine.requests += 1;
    if (answer === null) response.destroy();
    else response.writeHead(answer.report ? 200 : 503, answer.headers).end(JSON.stringify(answer.report));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const machine = {
    url,
    requests: 0,
    starts(peerUrl: string): void {
      answer = { headers: machineHeaders({ peerUrl, memberId: undefined }) };
    },
    /** It answers as the leader `id`, and advertises `peerUrl`. */
    runs(id: number, voters: readonly MemberRecord[], more: Partial<ClusterReport> = {}, peerUrl = url): void {
      const members = voters.map((record) => memberView(record, stateOf(voters).confState));
      const report = { clusterId: formatId(CLUSTER_ID), members, leaderId: formatId(id), appliedIndex: 20, ...more };
      answer = { headers: machineHeaders({ peerUrl, memberId: formatId(id) }), report };
    },
  };
  return machine;
}
