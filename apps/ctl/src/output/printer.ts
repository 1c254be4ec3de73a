// The interface of all output formats. A printer writes lines, and has no access to stdout or the network. Answers that may
// be long are written as fast as stdout takes them: their methods resolve when that is done.
import type {
  CompactionResponse,
  DeleteRangeResponse,
  Event,
  HashKVResponse,
  LeaseGrantResponse,
  LeaseKeepAliveResponse,
  LeaseLeasesResponse,
  LeaseRevokeResponse,
  LeaseTimeToLiveResponse,
  MemberAddResponse,
  MemberListResponse,
  MemberPromoteResponse,
  MemberRemoveResponse,
  MemberUpdateResponse,
  MoveLeaderResponse,
  PutResponse,
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  StatusResponse,
  TxnRequest,
  TxnResponse,
} from '@understudy/protocol';
import type { Newcomer } from './join-environment.js';

import type { PlainAnswer } from './plain-answer.js';
import type { Report } from './report.js';

/** Takes one line without its end; bytes go out as they are. */
export type WriteLine = (line: string | Uint8Array) => void;

/** Where an answer stands among the parts of a range. Of several parts, each has keys. */
export interface Part {
  readonly isFirst: boolean;
  readonly isLast: boolean;
}

export const WHOLE: Part = { isFirst: true, isLast: true };

/** The parts of a watch's answer that are printed. */
export interface WatchPrint {
  readonly header: ResponseHeader;
  readonly events: readonly Event[];
  readonly compactRevision: number;
  readonly canceled: boolean;
}

export interface EndpointStatus {
  readonly endpoint: string;
  readonly status: StatusResponse;
}

export interface EndpointHealth {
  readonly endpoint: string;
  readonly healthy: boolean;
  readonly tookMs: number;
  /** empty: none */
  readonly error: string;
}

export interface EndpointHash {
  readonly endpoint: string;
  readonly hash: HashKVResponse;
}

export interface SnapshotSummary {
  /** 32 bits, to tell two files apart. */
  readonly hash: number;
  readonly revision: number;
  readonly totalKey: number;
  /** Bytes. */
  readonly totalSize: number;
}

export interface Printer {
  get(answer: RangeResponse, request?: RangeRequest, part?: Part): Promise<void>;
  put(answer: PutResponse): Promise<void>;
  del(answer: DeleteRangeResponse): Promise<void>;
  txn(answer: TxnResponse, request?: TxnRequest): Promise<void>;
  watch(answer: WatchPrint): Promise<void>;
  compaction(revision: number, answer: CompactionResponse): void;
  leaseGrant(answer: LeaseGrantResponse): void;
  leaseRevoke(id: bigint, answer: LeaseRevokeResponse): void;
  leaseKeepAlive(answer: LeaseKeepAliveResponse): void;
  leaseTimeToLive(answer: LeaseTimeToLiveResponse, withKeys: boolean): Promise<void>;
  leases(answer: LeaseLeasesResponse): Promise<void>;
  memberAdd(name: string, answer: MemberAddResponse, newcomer?: Omit<Newcomer, 'name'>): void;
  memberRemove(id: number, answer: MemberRemoveResponse): void;
  memberUpdate(id: number, answer: MemberUpdateResponse): void;
  memberPromote(id: number, answer: MemberPromoteResponse): void;
  memberList(answer: MemberListResponse): void;
  endpointStatus(list: readonly EndpointStatus[]): void;
  endpointHealth(list: readonly EndpointHealth[]): void;
  endpointHash(list: readonly EndpointHash[]): void;
  moveLeader(from: number, to: number, answer: MoveLeaderResponse): void;
  /** Users, roles, alarms. */
  plain<T extends object>(answer: PlainAnswer<T>): void;
  snapshotStatus(status: SnapshotSummary): void;
  /** Any answer for which etcdctl has no format. */
  report<T extends object>(report: Report<T>): void;
}
