/**
 * What a member checks before it proposes a command with an id. These checks use knowledge that other members may lack, so
 * they cannot be part of `applyIdentified`.
 */

import type { RaftNode } from '@understudy/raft-node';
import type { ClusterMember } from '../member/start-member.js';
import type { AppliedIds } from '../state/applied-ids.js';
import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import { lacksCommand } from '../state/deployed-code.js';
import { type CommandHeader, decodeIdentified, encodeIdentified } from '../state/entries.js';
import { type IdentifiedAnswer, repeatedAnswer } from '../state/identified-command.js';
import type { Versions } from './versions.js';

export class IdentifiedProposals {
  readonly #node: RaftNode;
  readonly #state: ClusterStateMachine;
  readonly #versions: Versions;

  constructor({ node, state }: ClusterMember<ClusterStateMachine, RaftNode>, versions: Versions) {
    this.#node = node;
    this.#state = state;
    this.#versions = versions;
  }

  /**
   * Null if only a confirmed leader can decide. A new command must not enter the log just behind the last upgrade, where it
   * would run before the entry that adds its fields. It resolves to null if the entry met older code that had just started.
   */
  tryHere(
    header: CommandHeader,
    entry: Uint8Array,
    timeoutMs: number,
    leaderTerm?: number,
  ): Promise<IdentifiedAnswer | null> | null {
    if (this.#isLacked(header.name)) return null;
    // The entry itself detects an id that was applied after `after`. This state must know all earlier ones.
    if (!header.auto && header.after > this.#node.appliedIndex) return null;
    const repeated = header.auto ? null : this.#repeated(header, this.#state.app.chosenIds);
    if (repeated !== null) return Promise.resolve(repeated);
    const proposed = this.#node.propose(entry, { timeoutMs, local: true, leaderTerm }) as Promise<IdentifiedAnswer>;
    return proposed.then((answer) => (answer.kind === 'not-deployed' ? null : answer));
  }

  /**
   * `confirm` resolves if this member leads, has applied all that is committed, and accepts commands. With `leaderTerm`, the
   * entry is appended in that term or not at all.
   */
  async asLeader(
    entry: Uint8Array,
    timeoutMs: number,
    confirm: () => Promise<void>,
    leaderTerm?: number,
  ): Promise<unknown> {
    const { header, data } = decodeIdentified(Buffer.from(entry.buffer, entry.byteOffset, entry.length - 1));
    const answer = await this.tryHere(header, entry, timeoutMs, leaderTerm);
    if (answer !== null) return answer;
    await confirm();
    const repeated = this.#known(header);
    if (repeated !== null) return repeated;
    const { name } = header;
    const [awaited] = name === undefined ? [] : this.#versions.membersWithout(name);
    if (awaited !== undefined)
      return {
        index: this.#node.appliedIndex,
        kind: 'not-deployed',
        memberName: awaited.name,
      } satisfies IdentifiedAnswer;
    const admitted = this.#isLacked(name)
      ? encodeIdentified({ ...header, name: undefined, usedName: name }, data)
      : entry;
    return this.#node.propose(admitted, { timeoutMs, local: true, leaderTerm: leaderTerm ?? this.#node.term });
  }

  /** The answer that this id has had; null if it has had none. Proposes nothing. */
  async lookUp(header: CommandHeader, timeoutMs: number): Promise<IdentifiedAnswer | null> {
    if (this.#known(header) === null) await this.#node.readBarrier({ timeoutMs });
    return this.#state.isOutvoted ? null : this.#known(header);
  }

  #known(header: CommandHeader): IdentifiedAnswer | null {
    const { chosenIds, ids } = this.#state.app;
    return this.#repeated(header, chosenIds) ?? this.#repeated(header, ids);
  }

  #isLacked(name: string | undefined): boolean {
    return name !== undefined && this.#state.members.list().some((member) => lacksCommand(member, name));
  }

  #repeated(header: CommandHeader, ids: AppliedIds | null): IdentifiedAnswer | null {
    return ids?.has(header.id) ? repeatedAnswer(ids, header, this.#node.appliedIndex) : null;
  }
}
