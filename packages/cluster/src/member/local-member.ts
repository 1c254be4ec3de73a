/**
 * A running member, as the automation, the standby registry and the member's own tasks use it. The host implements
 * this.
 */

import type { EventEmitter } from 'node:events';
import type { PolicyBasis, PolicySettings } from '@understudy/membership';
import type { RaftNode, RaftNodeEvents } from '@understudy/raft-node';
import type { PublishedCode } from '../records/cluster-version.js';
import type { MessageHeader } from '../records/standby-messages.js';
import type { Advice } from '../runtime/advice.js';
import type { Logger } from '../runtime/logger.js';
import type { MemberState } from '../tables/member-state.js';
import type { TableCommandName, TableOutcome, TableRequest } from '../tables/table-commands.js';

export interface MemberSettings extends Required<Pick<PolicyBasis, 'snapshotCount' | 'catchUpEntries'>> {
  readonly name: string;
  readonly zone: string;
  readonly dataDir: string;
  readonly advertiseClientUrls: readonly string[];
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
  /** The policy of a cluster that has not stored one yet. */
  readonly policySettings: PolicySettings;
  /** Refuses an operator's change that would endanger the quorum. */
  readonly strictReconfigCheck: boolean;
  /** How long all members must run a new release before the cluster version is raised. */
  readonly clusterVersionDelayMs: number;
  /** The cluster version is not raised beyond this. */
  readonly maxClusterVersion: number;
}

/** The time limit of an operator's command; undefined for the default. */
export interface TimeLimit {
  readonly timeoutMs: number | undefined;
}

/** A node, whatever its state machine returns. */
export type AnyNode = Pick<EventEmitter<RaftNodeEvents>, keyof EventEmitter> &
  Omit<RaftNode, 'propose' | keyof EventEmitter>;

export interface LocalMember {
  readonly id: number;
  readonly clusterId: number;
  readonly config: MemberSettings;
  readonly node: AnyNode;
  readonly state: MemberState;
  readonly logger: Logger;
  readonly advice: Advice;
  /** The secrets with which a standby can prove that it belongs to the cluster. */
  readonly secrets: readonly Uint8Array[];
  /** Whether a machine must authenticate before it gets any data. */
  readonly requiresAuthentication: boolean;
  header(): MessageHeader;
  /** What this member's record says about the host's code. */
  publishedCode(): PublishedCode;
  /** Replicates a command, and resolves when it is applied here. */
  changeTable<Name extends TableCommandName>(
    name: Name,
    request: TableRequest<Name>,
    limit?: TimeLimit,
  ): Promise<TableOutcome>;
  /** Converts a RaftNodeError or a ClusterError to what the callers of an operator's command expect. */
  convertError(error: unknown): Error;
}
