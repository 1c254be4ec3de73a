/** Mistakes that do no harm until a disk or a link is slow. */
import type { Mutant } from './mutant.js';

const LEASE = 'apps/server/src/lease';

const SLOWNESS: readonly Omit<Mutant, 'runs'>[] = [
  {
    name: 'renewals-queue-behind-disk',
    mistake: "renewals are forwarded one by one, and each waits for the leader's disk",
    edits: [
      { file: `${LEASE}/renew-batch.ts`, find: 'node.commitBarrier()', replace: 'node.readBarrier()' },
      {
        file: `${LEASE}/renewal-queue.ts`,
        find: 'const MAX_BATCH_RENEWALS = 10_000;',
        replace: 'const MAX_BATCH_RENEWALS = 1;',
      },
    ],
  },
  {
    name: 'read-retry-discards-answer',
    mistake: 'the retry of a read discards the answer to the earlier attempt',
    edits: [
      {
        file: 'packages/raft-node/src/requests/pending-reads.ts',
        find: 'round.askedTicks = 0;',
        replace: 'round.askedTicks = 0; round.number = ++this.#lastNumber;',
      },
    ],
  },
  {
    name: 'election-discards-votes',
    mistake: 'a candidate begins a new term while its votes are being stored',
    edits: [
      {
        file: 'packages/raft-node/src/node/raft-core-options.ts',
        find: 'patientElections: true',
        replace: 'patientElections: false',
      },
    ],
  },
  {
    name: 'stalled-leader-ignores-quorum',
    mistake: 'a leader whose disk stalls hands over, although the disks of the quorum are as slow',
    edits: [
      { file: 'packages/cluster/src/member/health/own-health.ts', find: 'this.#isWorseThanQuorum()', replace: 'true' },
    ],
  },
];

export const SLOWNESS_MUTANTS: readonly Mutant[] = SLOWNESS.map((mutant) => ({ ...mutant, runs: 'slowness' }));
