/** Mistakes that start a generation too early or from the wrong data, or that let two clusters serve. */
import type { Mutant } from './mutant.js';

const GENERATIONS: readonly Omit<Mutant, 'runs'>[] = [
  {
    name: 'unreachable-is-gone',
    mistake: 'a listed machine that does not answer counts as gone',
    edits: [
      {
        file: 'apps/server/src/generations/lost-cluster.ts',
        find: 'whyUnanswered(sightings) ?? ',
        replace: '',
      },
    ],
  },
  {
    name: 'unlisted-is-gone',
    mistake: 'a machine counts as gone as soon as the name drops it',
    edits: [{ file: 'apps/server/src/generations/lost-cluster.ts', find: 'ms < goneAfterMs', replace: 'ms < 0' }],
  },
  {
    name: 'idle-copy-is-awaited',
    mistake: 'each copy that an orchestrator replaces puts off the next generation',
    edits: [{ file: 'apps/server/src/generations/census.ts', find: 'idle.has(url)', replace: 'false' }],
  },
  {
    name: 'generation-before-leases-end',
    mistake: 'a generation starts while old leases are valid',
    edits: [{ file: 'apps/server/src/generations/lost-cluster.ts', find: 'leasesLeftMs > 0', replace: 'false' }],
  },
  {
    name: 'generation-without-agreement',
    mistake: 'the best survivor does not wait to be nominated',
    edits: [{ file: 'apps/server/src/generations/lost-cluster.ts', find: '!isNominated || ', replace: '' }],
  },
  {
    name: 'generation-ignores-data',
    mistake: 'any machine starts the generation, whatever its log',
    edits: [
      { file: 'apps/server/src/generations/lost-cluster.ts', find: 'machine.member?.logEnd ?? {}', replace: '{}' },
    ],
  },
  {
    name: 'generation-without-request',
    mistake: 'a generation starts although that is turned off',
    edits: [
      {
        file: 'apps/server/src/generations/lost-cluster.ts',
        find: 'if (!isAutomatic && !isRequested)',
        replace: 'if (false)',
      },
    ],
  },
  {
    name: 'old-generation-wins',
    mistake: 'voters that return claim to have kept their quorum',
    // Either rule alone is enough after a restart.
    edits: [
      { file: 'apps/server/src/generations/tenure.ts', find: 'isUnbroken ? own', replace: 'true ? own' },
      { file: 'apps/server/src/generations/tenure.ts', find: 'restart === undefined ||', replace: 'true ||' },
    ],
  },
  {
    name: 'successor-always-wins',
    mistake: 'a cluster that has kept its quorum yields to its successor',
    edits: [
      {
        file: 'apps/server/src/generations/rivals.ts',
        find: 'seniority(quorumSinceMs), isSuccessor',
        replace: 'isSuccessor, seniority(quorumSinceMs)',
      },
    ],
  },
  {
    name: 'generation-of-minority',
    mistake: 'a minority of the copies starts a generation',
    edits: [
      {
        file: 'apps/server/src/generations/lost-cluster.ts',
        find: 'countOf(all) >= quorumSize(total)',
        replace: 'true',
      },
    ],
  },
  {
    name: 'rivals-both-serve',
    mistake: 'clusters that have met keep serving',
    edits: [
      {
        file: 'apps/server/src/generations/rivals.ts',
        find: 'return awaitRequest(first, hasReplaced(own, first, all));',
        replace: 'return null;',
      },
    ],
  },
  {
    name: 'withheld-accepts-writes',
    mistake: 'a cluster that has to yield still accepts writes',
    edits: [{ file: 'apps/server/src/dispatch/gates.ts', find: '? WRITABLE.has(method.service)', replace: '? false' }],
  },
  {
    name: 'clone-serves-unchecked',
    mistake: 'an only voter at a new address serves before all machines have answered',
    edits: [{ file: 'apps/server/src/generations/decide.ts', find: 'checkMoved(situation)', replace: 'null' }],
  },
  {
    name: 'bootstrap-through-balancer',
    mistake: 'a machine that reaches itself through a load balancer bootstraps',
    edits: [
      { file: 'apps/server/src/bootstrap/sources/dns.ts', find: 'isIndirect: !isLocal', replace: 'isIndirect: false' },
    ],
  },
  {
    name: 'yielded-holder-ready',
    mistake: 'a machine is ready while it holds a lock of the cluster that it has left',
    edits: [{ file: 'apps/server/src/generations/state.ts', find: 'endMs > nowMs', replace: 'false' }],
  },
];

export const GENERATION_MUTANTS: readonly Mutant[] = GENERATIONS.map((mutant) => ({ ...mutant, runs: 'generations' }));
