// Calls about one member: its status, data and alarms, and the transfer of leadership.
import {
  AlarmAction,
  type AlarmMember,
  type AlarmResponse,
  AlarmType,
  type DefragmentResponse,
  type HashKVResponse,
  type HashResponse,
  KVService,
  MaintenanceService,
  type MoveLeaderResponse,
  RangeRequest,
  type StatusResponse,
} from '@understudy/protocol';
import type { Dispatcher } from '../calls/dispatcher.js';
import type { Platform } from '../connections/platform.js';
import { type Names, text } from '../contracts/arguments.js';
import { CALL_OPTIONS, type CallOptions, NO_OPTIONS } from '../contracts/call-options.js';
import { ClientError } from '../contracts/client-error.js';
import { encodeText } from '../runtime/bytes.js';
import { downloadSnapshot, type SnapshotOptions } from './snapshot-download.js';

/** The result of a read through one member, and its alarms. */
export interface Health {
  readonly healthy: boolean;
  /** Why the member is unhealthy; empty if it is healthy. */
  readonly reason: string;
}

const { methods } = MaintenanceService;
/** Matches every alarm of every member. */
const ALL_ALARMS: AlarmMember = { memberId: 0, alarm: AlarmType.NONE };

export interface HashKvOptions extends CallOptions {
  /** The revision to hash. Default: the newest. */
  readonly revision?: number | undefined;
}

const HASH_KV_OPTIONS: Names<HashKvOptions> = { ...CALL_OPTIONS, revision: true };

const HEALTH_KEY = encodeText('health');

/** Calls about single members: status, snapshots, alarms and data. */
export class Maintenance {
  private readonly dispatcher: Dispatcher;
  private readonly platform: Pick<Platform, 'sha256'>;
  private readonly timeoutMs: number;

  /** Not for applications: a `Client` creates the instances. */
  constructor(dispatcher: Dispatcher, platform: Pick<Platform, 'sha256'>, timeoutMs: number) {
    this.platform = platform;
    this.dispatcher = dispatcher;
    this.timeoutMs = timeoutMs;
  }

  // Without an endpoint the call would go to any member.
  private at<T extends CallOptions>(endpoint: string, options: T): T {
    return { ...options, endpoint: text('endpoint', endpoint) };
  }

  /**
   * The status of one member.
   * @param endpoint the member to ask; any role answers
   */
  async status(endpoint: string, options: CallOptions = NO_OPTIONS): Promise<StatusResponse> {
    return await this.dispatcher.ask(methods.status, {}, this.at(endpoint, options));
  }

  /**
   * Whether this endpoint answers a linearizable read and has no alarm. Learners serve no such reads: they are healthy
   * if they have a leader and answer from their own state.
   * @throws ClientError if the endpoint cannot be reached in time
   */
  async health(endpoint: string, options: CallOptions = NO_OPTIONS): Promise<Health> {
    const pinned = this.at(endpoint, options);
    const { isLearner, leader } = await this.dispatcher.ask(methods.status, {}, pinned);
    if (isLearner) return leader === 0 ? { healthy: false, reason: 'no leader' } : { healthy: true, reason: '' };
    try {
      await this.dispatcher.ask(KVService.methods.range, RangeRequest.create({ key: HEALTH_KEY }), pinned);
    } catch (error) {
      // A refusal for lack of permission was decided by a quorum too.
      if (!(error instanceof ClientError) || error.code !== 'PERMISSION_DENIED') throw error;
    }
    const alarms = await this.alarmNames(pinned);
    return { healthy: alarms.length === 0, reason: alarms.length === 0 ? '' : `Active Alarm(s): ${alarms.join(', ')}` };
  }

  private async alarmNames(options: CallOptions): Promise<string[]> {
    try {
      const answer = await this.alarms(options);
      return answer.alarms.map(({ alarm }) => (alarm === AlarmType.NOSPACE ? 'NOSPACE' : 'CORRUPT'));
    } catch (error) {
      // The read succeeded: a member that cannot list alarms is not unhealthy.
      if (error instanceof ClientError) return [];
      throw error;
    }
  }

  /** The alarms of every member. */
  alarms(options: CallOptions = NO_OPTIONS): Promise<AlarmResponse> {
    return this.dispatcher.ask(methods.alarm, { action: AlarmAction.GET, ...ALL_ALARMS }, options);
  }

  /** Clears an alarm, or all if none is given. Returns those that were cleared. */
  async disarm(alarm: AlarmMember = ALL_ALARMS, options: CallOptions = NO_OPTIONS): Promise<AlarmResponse> {
    const all = alarm.memberId === 0 && alarm.alarm === AlarmType.NONE;
    if (!all) return await this.dispatcher.ask(methods.alarm, { action: AlarmAction.DEACTIVATE, ...alarm }, options);
    // The server clears exactly the given alarm, and no member has one of type NONE.
    const { header, alarms } = await this.alarms(options);
    const answers = await Promise.all(alarms.map((each) => this.disarm(each, options)));
    return { header, alarms: answers.flatMap((answer) => answer.alarms) };
  }

  /** Releases unused disk space; the member continues to answer. */
  async defragment(endpoint: string, options: CallOptions = NO_OPTIONS): Promise<DefragmentResponse> {
    return await this.dispatcher.ask(methods.defragment, {}, this.at(endpoint, options));
  }

  /** The hash of a member's whole state on disk. */
  async hash(endpoint: string, options: CallOptions = NO_OPTIONS): Promise<HashResponse> {
    return await this.dispatcher.ask(methods.hash, {}, this.at(endpoint, options));
  }

  /** The hash of the keys and their history up to a revision: equal on all members, unless one is corrupt. */
  async hashKv(endpoint: string, options: HashKvOptions = NO_OPTIONS): Promise<HashKVResponse> {
    return await this.dispatcher.ask(
      methods.hashKV,
      { revision: options.revision ?? 0 },
      this.at(endpoint, options),
      HASH_KV_OPTIONS,
    );
  }

  /**
   * Streams a snapshot file of a member's state in chunks. Its hash is verified before the iteration ends.
   * By default, it has every acknowledged write, and fails without a quorum as a read does.
   * @throws ClientError DATA_LOSS if the hash does not match
   */
  snapshot(options: SnapshotOptions = {}): AsyncGenerator<Uint8Array, void, undefined> {
    return downloadSnapshot(this.dispatcher, this.platform, this.timeoutMs, options);
  }

  /**
   * Transfers leadership to another voter.
   * @throws ClientError FAILED_PRECONDITION if the target is not a voter, or is behind
   */
  moveLeader(targetId: number, options: CallOptions = NO_OPTIONS): Promise<MoveLeaderResponse> {
    return this.dispatcher.ask(methods.moveLeader, { targetId }, options);
  }
}
