/** Mistakes that start a generation too early or from the wrong data, or that let two clusters serve. */
import type { Mutant } from './mutant.js';

const GENERATIONS: readonly Omit<Mutant, 'runs'>[] = [
  {
    name: 'unreachable-is-gone',
    mistake: 'a listed machine that does not answer counts as gone',
    edits: [
      {
        file: 'apps/server/src/bootstrap/generation.ts',
        find: 'if (unanswered !== null) return unanswered;',
        replace: '',
      },
    ],
  },
  {
    name: 'unlisted-is-gone',
    mistake: 'a machine counts as gone as soon as the name drops it',
    edits: [{ file: 'apps/server/src/bootstrap/generation.ts', find: 'ms < goneAfterMs', replace: 'ms < 0' }],
  },
  {
    name: 'idle-copy-is-awaited',
    mistake: 'each copy that an orchestrator replaces puts off the next generation',
    edits: [{ file: 'apps/server/src/bootstrap/sources/census.ts', find: 'this.#idle.has(url)', replace: 'false' }],
  },
  {
    name: 'generation-before-leases-end',
    mistake: 'a generation starts while old leases are valid',
    edits: [{ file: 'apps/server/src/bootstrap/generation.ts', find: 'own.leasesLeftMs > 0', replace: 'false' }],
  },
  {
    name: 'generation-without-agreement',
    mistake: 'the best survivor does not wait to be nominated',
    edits: [{ file: 'apps/server/src/bootstrap/generation.ts', find: '!isNominated || ', replace: '' }],
  },
  {
    name: 'generation-ignores-data',
    mistake: 'any machine starts the generation, whatever its log',
    edits: [{ file: 'apps/server/src/bootstrap/generation.ts', find: 'machine.member?.logEnd ?? {}', replace: '{}' }],
  },
  {
    name: 'generation-without-request',
    mistake: 'a generation starts although that is turned off',
    edits: [{ file: 'apps/server/src/bootstrap/generation.ts', find: 'if (!mayGiveUp)', replace: 'if (false)' }],
  },
  {
    name: 'old-generation-wins',
    mistake: 'voters that return do not know that their cluster was replaced',
    edits: [
      {
        file: 'apps/server/src/bootstrap/rival-clusters.ts',
        find: 'claims(one, other) && !claims(other, one)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'rivals-both-serve',
    mistake: 'clusters that have met keep serving',
    edits: [
      {
        file: 'apps/server/src/bootstrap/rival-clusters.ts',
        find: 'if (rival === undefined) return null;',
        replace: 'return null;',
      },
    ],
  },
  {
    name: 'clone-serves-unchecked',
    mistake: 'an only voter at a new address serves before all machines have answered',
    edits: [{ file: 'apps/server/src/bootstrap/generation.ts', find: 'checkMoved(own, answers) ?? ', replace: '' }],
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
    edits: [{ file: 'apps/server/src/modes/generation-watch.ts', find: 'endMs > performance.now()', replace: 'false' }],
  },
];

export const GENERATION_MUTANTS: readonly Mutant[] = GENERATIONS.map((mutant) => ({ ...mutant, runs: 'generations' }));
