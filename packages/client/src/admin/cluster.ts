// The members of the cluster. These are an operator's calls: none is repeated if its outcome is unknown.
import {
  ClusterService,
  type MemberAddResponse,
  type MemberListResponse,
  type MemberPromoteResponse,
  type MemberRemoveResponse,
  type MemberUpdateResponse,
} from '@understudy/protocol';
import type { Dispatcher } from '../calls/dispatcher.js';
import { type CallOptions, NO_OPTIONS } from '../contracts/call-options.js';

export interface NewMember {
  /** `http(s)://host:port`: the address at which the other members reach it. */
  readonly peerUrls: readonly string[];
  /** Add the member as a learner, which gets the log but does not vote until it is promoted. Default false. */
  readonly isLearner?: boolean | undefined;
}

const { methods } = ClusterService;

/** Lists and changes the members of the cluster. Ids are printed as hexadecimal; those of etcd may be bigints. */
export class Cluster {
  private readonly dispatcher: Dispatcher;

  /** Not for applications: a `Client` creates the instances. */
  constructor(dispatcher: Dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** The members of the cluster, with their URLs. */
  memberList(options: CallOptions = NO_OPTIONS): Promise<MemberListResponse> {
    return this.dispatcher.ask(methods.memberList, { linearizable: true }, options);
  }

  /**
   * Adds a member.
   * @throws ClientError FAILED_PRECONDITION if a peer URL is taken or too few members are up
   */
  memberAdd(member: NewMember, options: CallOptions = NO_OPTIONS): Promise<MemberAddResponse> {
    const request = { peerUrls: [...member.peerUrls], isLearner: member.isLearner ?? false };
    return this.dispatcher.ask(methods.memberAdd, request, options);
  }

  /**
   * Removes a member.
   * @throws ClientError NOT_FOUND
   */
  memberRemove(id: number, options: CallOptions = NO_OPTIONS): Promise<MemberRemoveResponse> {
    return this.dispatcher.ask(methods.memberRemove, { id }, options);
  }

  /**
   * Replaces the peer URLs of a member.
   * @throws ClientError NOT_FOUND, or FAILED_PRECONDITION if a peer URL is taken
   */
  memberUpdate(
    id: number,
    peerUrls: readonly string[],
    options: CallOptions = NO_OPTIONS,
  ): Promise<MemberUpdateResponse> {
    return this.dispatcher.ask(methods.memberUpdate, { id, peerUrls: [...peerUrls] }, options);
  }

  /** Makes a learner a voter. @throws ClientError FAILED_PRECONDITION if it is not a learner or has not caught up */
  memberPromote(id: number, options: CallOptions = NO_OPTIONS): Promise<MemberPromoteResponse> {
    return this.dispatcher.ask(methods.memberPromote, { id }, options);
  }
}
