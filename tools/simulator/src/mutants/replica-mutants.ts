/** Mistakes in the calls of the library's replicas. */
import type { Mutant } from './mutant.js';

const REPLICA = 'packages/cluster/src/replica';
const TYPED = 'packages/cluster/src/state/typed';

const REPLICAS: readonly Omit<Mutant, 'runs'>[] = [
  {
    name: 'unknown-outcome-retried',
    mistake: 'a proposal is sent again although it may have been applied',
    edits: [{ file: `${REPLICA}/retried-call.ts`, find: "error.outcome === 'not-applied'", replace: 'true' }],
  },
  {
    name: 'leader-skips-barrier',
    mistake: 'a leader reads its state without confirming that it still leads',
    edits: [
      {
        file: `${REPLICA}/calls.ts`,
        find: 'await mode.member.node.readBarrier(',
        replace: 'if (!mode.member.node.isLeader) await mode.member.node.readBarrier(',
      },
    ],
  },
  {
    name: 'aborted-call-not-applied',
    mistake: 'a proposal that is aborted after it was sent is reported as not applied',
    edits: [
      {
        file: `${REPLICA}/retried-call.ts`,
        find: "abortError(signal, 'unknown')",
        replace: "abortError(signal, 'not-applied')",
      },
    ],
  },
];

const RELEASES: readonly Omit<Mutant, 'runs'>[] = [
  {
    name: 'throw-not-undone',
    mistake: 'a command that throws keeps its changes',
    edits: [{ file: `${TYPED}/transaction/transact.ts`, find: 'transaction.rollBack()', replace: 'false' }],
  },
  {
    name: 'undo-loses-order',
    mistake: 'the undo of a deletion adds the key at the end',
    edits: [{ file: `${TYPED}/transaction/key-order.ts`, find: 'moveToEnd(collection, key);', replace: 'void key;' }],
  },
  {
    name: 'clock-of-the-member',
    mistake: "a command reads its member's clock",
    edits: [{ file: `${TYPED}/entry-context.ts`, find: 'now() : active.context.time', replace: 'now() : now()' }],
  },
  {
    name: 'new-path-accepted',
    mistake: 'a release starts although its migration does not create a new path',
    edits: [{ file: `${TYPED}/defined-state.ts`, find: 'if (missing.length > 0) throw', replace: 'if (false) throw' }],
  },
  {
    name: 'canary-not-compared',
    mistake: 'members of different versions are not compared',
    edits: [{ file: 'packages/cluster/src/state/comparison.ts', find: 'anyCode?.basis ?? basis', replace: 'basis' }],
  },
  {
    name: 'used-command-forgotten',
    mistake: 'code that lacks a used command does not count as older code',
    edits: [
      {
        file: 'packages/cluster/src/state/identified-command.ts',
        find: 'tables.usedCommands.add(usedName)',
        replace: 'void 0',
      },
    ],
  },
];

export const REPLICA_MUTANTS: readonly Mutant[] = [
  ...REPLICAS.map((mutant): Mutant => ({ ...mutant, runs: 'replicas' })),
  ...RELEASES.map((mutant): Mutant => ({ ...mutant, runs: 'releases' })),
];
