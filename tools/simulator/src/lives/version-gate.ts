/**
 * No command is committed that the release of a member does not know, and a version that was raised never falls. A
 * machine of a former release is one with `--max-cluster-version`.
 */

import { type MemberRecord, NEWEST_CLUSTER_VERSION } from '@understudy/cluster/internal/tables';
import type { Command } from '@understudy/raft-node';
import { decodeEntry, type ReplicatedState } from '@understudy/state-machine';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { Violation } from '../violation.js';

/** The kinds of commands that each released version brought, from 1 on. The server's own table may be wrong. */
const RELEASED_KINDS = [
  [1, 2, 3, 4, 5, 6, 7, 8, 20, 21, 22, 30, 31, 32, 33, 41, 42, 43, 44, 45],
  [9],
  [40, 50, 61],
  [62, 70, 80, 90],
  [81, 91],
];
export const LAST_RELEASE_VERSION = RELEASED_KINDS.length;

export class VersionGate {
  readonly name = 'version-gate';
  /** Machines that have run the newest release. After a rollback, the cluster cannot know better until they say so. */
  readonly upgraded = new Set<Machine>();
  private judgedIndex = 0;
  /** The cluster has had this version while no member was older. A machine that joins later does not take it back. */
  private reached = 1;
  /** The lowest applied index at which a state had the newest version. */
  private raisedIndex = Number.POSITIVE_INFINITY;

  constructor(private readonly fleet: Fleet) {}

  beforeApply({ data, index }: Command<unknown>, state: ReplicatedState): void {
    if (index <= this.judgedIndex) return;
    this.judgedIndex = index;
    const { kind } = decodeEntry(data).command;
    const since = RELEASED_KINDS.findIndex((kinds) => kinds.includes(kind)) + 1 || RELEASED_KINDS.length + 1;
    const [old] = this.oldMembers(state);
    const version = old?.config.maxClusterVersion ?? NEWEST_CLUSTER_VERSION;
    if (old === undefined) this.reached = Math.max(this.reached, state.version, since);
    if (since <= Math.max(version, this.reached)) return;
    const what = `is of kind ${kind}, since version ${since}; ${old?.name} is a member, and has version ${version}`;
    throw new Violation(this.name, `the committed entry ${index} ${what}`);
  }

  /** Called from time to time. */
  look(): void {
    for (const { id, state } of this.fleet.peers()) {
      const { applied, version } = state;
      if (version === NEWEST_CLUSTER_VERSION) this.raisedIndex = Math.min(this.raisedIndex, applied.index);
      else if (applied.index >= this.raisedIndex) {
        const what = `has version ${version} at ${applied.index}; it was raised by ${this.raisedIndex}`;
        throw new Violation(this.name, `member ${id} ${what}`);
      }
    }
  }

  /** The machines of a former release that are members, and of which the cluster must know that. */
  oldMembers({ members }: ReplicatedState): Machine[] {
    const isKnown = (machine: Machine, { addedAtMs, protocol }: MemberRecord): boolean =>
      protocol === null
        ? addedAtMs === 0 && !this.upgraded.has(machine)
        : protocol.versions?.max !== NEWEST_CLUSTER_VERSION;
    return this.fleet.machines.filter((machine) => {
      const record = isOld(machine) ? members.get(machine.memberId) : undefined;
      return record !== undefined && isKnown(machine, record);
    });
  }
}

export function isOld({ config }: Machine): boolean {
  return config.maxClusterVersion !== NEWEST_CLUSTER_VERSION;
}
