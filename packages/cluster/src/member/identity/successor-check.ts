/**
 * Keeps former voters from reviving a cluster that an operator has recovered or restored elsewhere. A member that
 * restarts asks its last known peers at its start, and again whenever one connects, since the network may come late.
 * The check ends for good once the cluster has a leader: a quorum that runs is never stopped.
 */

import type { RaftNode, Transport } from '@understudy/raft-node';
import { withTimeout } from '@understudy/waiting';
import type { WalLevel } from '@understudy/wal-level';
import type { KnownMembers } from '../../directory/known-members.js';
import { ReplacedMark, type Successor } from '../../directory/replaced-mark.js';
import { type Answer, surveyAddresses } from '../../peers/discovery.js';
import { replacedRefusal } from '../../peers/identity-messages.js';
import { namesOwnLeader, type ResumingMember, successorIn } from '../../peers/successor.js';
import { formatId } from '../../records/member-id.js';
import type { DirectoryError } from '../../runtime/errors.js';
import type { LocalMachine } from '../local-machine.js';
import { holdVotes } from './held-votes.js';
import { hasOnlyFirstEntries, isOnlyVoterIn } from './own-identity.js';

/** How long unreachable peers delay a start. The member asks again before it votes. */
const START_WAIT_MS = 250;
/** How long they delay a vote, unless the election timeout is longer. That wait runs beside the election's own. */
const VOTE_WAIT_MS = 1000;

type Deps = Pick<LocalMachine, 'disk' | 'dials' | 'options'>;

interface Survey {
  /** It grows until `ended`. */
  readonly answers: readonly Answer[];
  /** Resolves when all have answered or timed out, or when one has named a leader of the member's cluster. */
  readonly ended: Promise<unknown>;
}

export class SuccessorCheck {
  readonly #deps: Deps;
  readonly #own: ResumingMember;
  readonly #mark: ReplacedMark;
  readonly #first: Survey;
  /** `refused`: the member ends. `over`: its cluster has had a leader, or it has stopped. */
  #state: 'asking' | 'refused' | 'over' = 'asking';

  private constructor(deps: Deps, own: ResumingMember) {
    this.#deps = deps;
    this.#own = own;
    this.#mark = new ReplacedMark(deps.disk, deps.options.dataDir, own.clusterId);
    this.#first = this.#ask();
  }

  /** Null if this member needs no check. `beside` is awaited too. Throws DirectoryError, and the errors of the disk. */
  static async begin(
    deps: Deps,
    log: WalLevel,
    known: KnownMembers | null,
    beside: Promise<unknown>,
  ): Promise<SuccessorCheck | null> {
    const { successors, mayJoin, namedUrls } = deps.options;
    const { memberId, clusterId } = log.identity;
    const peerUrls = known?.members.flatMap((member) => (member.id === memberId ? [] : member.peerUrls)) ?? [];
    // A member that never had a leader has no writes to keep, and the running check makes it a standby.
    const standsBy = mayJoin && hasOnlyFirstEntries(log);
    const listedUrls = successors === 'trusted' ? namedUrls : [];
    if (known === null || peerUrls.length + listedUrls.length === 0 || successors === 'ignored' || standsBy)
      return null;
    const check = new SuccessorCheck(deps, {
      id: formatId(memberId),
      clusterId: formatId(clusterId),
      founders: known.founders ?? {},
      peerUrls,
      listedUrls,
      // A member that was just restored is the successor itself.
      takesAnyOrigin: successors === 'trusted' && log.hardState.term > 1,
    });
    // An only voter leads without a vote of a peer.
    const waitMs = isOnlyVoterIn(known) ? check.#voteWaitMs : START_WAIT_MS;
    await Promise.all([withTimeout(check.#first.ended, waitMs), beside]);
    await check.#refuseStart();
    return check.#state === 'over' ? null : check;
  }

  /** The transport for the member's node. The caller must end the member at `onRefused`. */
  guard(transport: Transport, onRefused: (error: Error) => void): Transport {
    const conclude = async ({ ended, answers }: Survey): Promise<void> => {
      await ended;
      const successor = successorIn(this.#own, answers);
      if (this.#state !== 'asking' || successor === null) return;
      this.#state = 'refused';
      onRefused(
        await this.#mark.write(successor).then(
          () => this.#refusal(successor),
          (error: Error) => error,
        ),
      );
    };
    void conclude(this.#first);
    return holdVotes(transport, {
      isNeeded: () => this.#state !== 'over',
      onStop: () => this.#end(),
      mayVote: async () => {
        const survey = this.#ask();
        // An answer that comes after the wait still counts, unless there is a leader by then.
        const concluded = conclude(survey);
        await withTimeout(concluded, this.#voteWaitMs);
        if (successorIn(this.#own, survey.answers) !== null) await concluded;
        return this.#state !== 'refused';
      },
    });
  }

  /** Ends the check at the node's first leader. */
  follow(node: RaftNode): void {
    if (node.leader !== 0) this.#end();
    node.on('leader-change', ({ leader }) => leader !== 0 && this.#end());
  }

  #end(): void {
    if (this.#state === 'asking') this.#state = 'over';
  }

  get #voteWaitMs(): number {
    return Math.max(VOTE_WAIT_MS, this.#deps.options.electionTimeoutMs);
  }

  async #refuseStart(): Promise<void> {
    const { answers, ended } = this.#first;
    const marked = await this.#mark.read();
    // A slow peer may still name a leader.
    if (marked !== null || successorIn(this.#own, answers) !== null) await ended;
    if (namesOwnLeader(this.#own, answers)) {
      this.#end();
      if (marked !== null) await this.#mark.remove();
      return;
    }
    if (marked !== null) throw this.#refusal(marked);
    const successor = successorIn(this.#own, answers);
    if (successor === null) return;
    await this.#mark.write(successor);
    throw this.#refusal(successor);
  }

  #ask(): Survey {
    const { options, dials } = this.#deps;
    const answers: Answer[] = [];
    const led = Promise.withResolvers<void>();
    const asked = [...new Set([...this.#own.peerUrls, ...options.namedUrls])].map(async (url) => {
      answers.push(...(await surveyAddresses([url], dials().peer)));
      if (namesOwnLeader(this.#own, answers)) led.resolve();
    });
    return { answers, ended: Promise.race([led.promise, Promise.all(asked)]) };
  }

  #refusal(successor: Successor): DirectoryError {
    return replacedRefusal(this.#deps.options, this.#own, successor, this.#mark.path);
  }
}
