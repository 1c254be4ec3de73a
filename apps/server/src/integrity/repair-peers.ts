/** The other members as a repair sees them: which of them are healthy, and which states they can read records from. */

import { formatId } from '@understudy/cluster/internal/tables';
import { type MemberReport, ObserverService, ReportRequest } from '@understudy/protocol';
import type { RepairPeer } from '@understudy/state-machine';
import { peerTimeoutMs } from '../config/peer-timeout.js';
import type { LeaderCalls } from '../dispatch/leader-calls.js';
import type { Member } from '../member/member.js';
import type { OpenMember } from '../member/open/open-member.js';
import { remoteRecords } from './record-transfer.js';

/** The cluster version from which members ask each other for records. */
const RECORDS_SINCE = 5;
const REPORT_TIMEOUT_MS = 1000;

type Host = Pick<OpenMember, 'log' | 'peerIds'>;

export class RepairPeers {
  readonly #member: Member;
  readonly #calls: Pick<LeaderCalls, 'ask'>;
  readonly #host: Host;
  /** The answers in the last survey; null for a member that gave none. */
  #reports = new Map<number, MemberReport | null>();

  constructor(member: Member, calls: Pick<LeaderCalls, 'ask'>, host: Host) {
    this.#member = member;
    this.#calls = calls;
    this.#host = host;
  }

  /** A member without a state knows the version from the format of its log. */
  get canFetch(): boolean {
    return Math.max(this.#member.state.version, this.#host.log.format) >= RECORDS_SINCE;
  }

  /** The size of the largest state in the last survey. */
  get stateBytes(): number {
    return Math.max(0, ...[...this.#reports.values()].map((report) => report?.usedBytes ?? 0));
  }

  /** As of the last survey; 0 if the member gave no answer. */
  appliedIndexOf(id: number): number {
    return this.#reports.get(id)?.appliedIndex ?? 0;
  }

  /** Asks all other members, and returns the healthy ones. Never rejects. */
  async survey(): Promise<number[]> {
    const ids = this.#host.peerIds();
    const ask = async (id: number) => [id, await askReport(this.#member, this.#calls, id)] as const;
    this.#reports = new Map(await Promise.all(ids.map(ask)));
    return [...this.#reports].flatMap(([id, report]) => (report === null || report.integrity?.corrupt ? [] : id));
  }

  /** Members that did not answer come last, and the leader, which has the most work, just before them. */
  sources(): RepairPeer[] {
    if (!this.canFetch) return [];
    const { node, state } = this.#member;
    const rank = (id: number): number => (this.#reports.get(id) === null ? 2 : Number(id === node.leader));
    const ids = this.#host.peerIds().sort((a, b) => rank(a) - rank(b));
    return ids.flatMap((id) => {
      const name = state.members.get(id)?.name || formatId(id);
      const states = ['', ...(this.#reports.get(id)?.integrity?.setAside ?? [])];
      return states.map((setAside) => ({ name, ...remoteRecords(this.#calls, id, setAside) }));
    });
  }
}

/** Null if the peer does not answer. */
export async function askReport(
  { config }: Member,
  calls: Pick<LeaderCalls, 'ask'>,
  id: number,
): Promise<MemberReport | null> {
  try {
    const timeoutMs = peerTimeoutMs(config, REPORT_TIMEOUT_MS);
    const { report } = await calls.ask(id, ObserverService.methods.report, ReportRequest.create(), timeoutMs);
    return report ?? null;
  } catch {
    return null;
  }
}
