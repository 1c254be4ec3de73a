/** Mistakes in how machines become members, find each other, and leave. Lives of fleets must find them. */
import type { Mutant } from './mutant.js';

const TRANSPORT = 'packages/transport-ws/src';

const FLEET: readonly Omit<Mutant, 'runs'>[] = [
  {
    name: 'stranger-refused',
    mistake: 'a voter that was away refuses whoever its own state does not know, though they are all that is left',
    edits: [
      {
        file: 'packages/cluster/src/peers/admission.ts',
        find: 'if (!isKnown && !isAhead(hello, member)) return',
        replace: 'if (!isKnown) return',
      },
    ],
  },
  {
    name: 'outgoing-voter-gone',
    mistake: 'a voter that a joint step takes out goes when the step begins, not when it is over',
    edits: [
      {
        file: 'packages/cluster/src/tables/member-changes.ts',
        find: 'table.removeLeft(votersOutgoing);',
        replace: 'table.removeLeft(votersOutgoing.slice(0, 0));',
      },
      {
        file: 'packages/cluster/src/tables/has-left.ts',
        find: 'members.wasRemoved(id) && !isMember(confState, id)',
        replace: 'members.wasRemoved(id) && (isMember(confState, id) || true)',
      },
      {
        file: 'packages/cluster/src/peers/rejection.ts',
        find: "if (hasLeft(id, state)) return 'leaving';",
        replace: "if (hasLeft(id, state)) return 'removed';",
      },
    ],
  },
  {
    name: 'silence-is-death',
    mistake: 'a peer that no way leads to is taken for dead',
    edits: [
      {
        file: `${TRANSPORT}/dial-plan.ts`,
        find: "error.code === 'ECONNREFUSED'",
        replace: "['ECONNREFUSED', 'EHOSTUNREACH'].includes(String(error.code))",
      },
    ],
  },
  {
    name: 'left-with-the-leader',
    mistake: 'a write that was passed on to a leader that is gone is answered at its deadline only',
    edits: [
      {
        file: 'packages/raft-node/src/requests/pending-proposals.ts',
        find: 'if (proposal.term === 0 || proposal.term >= term) continue;',
        replace: 'if (proposal.term <= term) continue;',
      },
    ],
  },
  {
    name: 'removed-not-told',
    mistake: 'a member that was removed while it was away is never notified',
    edits: [
      {
        file: 'packages/cluster/src/peers/rejection.ts',
        find: "reason === 'removed' || reason === 'directory-in-use'",
        replace: "reason === 'directory-in-use'",
      },
    ],
  },
  {
    name: 'activation-missed',
    mistake: 'a standby that finds its cluster does not look whether it is a member by now',
    edits: [
      {
        file: 'packages/cluster/src/standby/standby-loop.ts',
        find: 'if (cluster !== null && member !== null) {',
        replace: 'if (cluster !== null && member !== null && cluster.leaderId === member.id) {',
      },
    ],
  },
  {
    name: 'deadline-a-round-late',
    mistake: 'a request whose deadline is this very tick waits until the wheel of deadlines has gone round once more',
    edits: [
      {
        file: 'packages/raft-node/src/requests/timer-wheel.ts',
        find: 'if (item.deadline <= this.#now) {',
        replace: 'if (item.deadline < this.#now) {',
      },
    ],
  },
  {
    name: 'writes-lost-behind-install',
    mistake: 'of the writes that waited for a snapshot, those behind one without a sync are never made',
    edits: [
      {
        file: 'packages/raft-node/src/log/log-writer.ts',
        find: '      this.#waiting = job.next;\n      this.#submit(job);',
        replace: '      this.#submit(job);\n      this.#waiting = job.next;',
      },
    ],
  },
];

export const FLEET_MUTANTS: readonly Mutant[] = FLEET.map((mutant) => ({ ...mutant, runs: 'lives' }));
