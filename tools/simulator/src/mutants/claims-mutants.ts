/** Mistakes that make a cluster promise more than it has checked. */
import type { Mutant } from './mutant.js';

const CLAIMS: readonly Omit<Mutant, 'runs'>[] = [
  {
    name: 'tolerance-by-leader-links',
    mistake: 'the failure tolerance counts voters that reach the leader, but not each other',
    edits: [
      {
        file: 'packages/membership/src/rules/quorum.ts',
        find: 'connectedGroup(voters.filter(isSound)).length',
        replace: 'voters.filter(isSound).length',
      },
    ],
  },
  {
    name: 'removal-by-old-answers',
    mistake: 'a command on a voter counts another one that has just died',
    edits: [
      {
        file: 'packages/cluster/src/ladder/member-commands.ts',
        find: 'const fresh = await this.#freshCheck(type, id, check);',
        replace: 'const fresh = check;',
      },
    ],
  },
  {
    name: 'small-standby-ready',
    mistake: 'a machine is fit whatever its memory and disk are',
    edits: [
      {
        file: 'packages/membership/src/fitness/verdict.ts',
        find: '...capacityReasons(profile, profiles, stateSize), ',
        replace: '',
      },
    ],
  },
  {
    name: 'unfit-machine-passes-rollout',
    mistake: 'a machine that cannot vote lets a rollout go on',
    edits: [
      {
        file: 'packages/membership/src/commands/rollout-check.ts',
        find: 'whyNoSuccessor(situation, question) ?? ',
        replace: '',
      },
    ],
  },
  {
    name: 'secret-needs-authentication',
    mistake: 'the cluster secret is checked only while authentication is enabled',
    edits: [{ file: 'apps/server/src/member/member.ts', find: 'this.config.clusterSecret !== null || ', replace: '' }],
  },
  {
    name: 'forward-by-address',
    mistake: 'clients are sent to whichever machine has the address of a member',
    edits: [
      {
        file: 'apps/server/src/forwarding/target-verifier.ts',
        find: 'return mismatch === null;',
        replace: 'return true;',
      },
    ],
  },
  {
    name: 'image-leads',
    mistake: 'an image of an only voter ignores its cluster, and elects itself',
    edits: [
      {
        file: 'packages/cluster/src/identity/compare.ts',
        find: 'const reason = whyForked(own, report, authorId);',
        replace: 'const reason = own.history === null ? whyForked(own, report, authorId) : null;',
      },
    ],
  },
  {
    name: 'votes-stay-in-zone',
    mistake: 'votes move back to a zone only among numbered replicas',
    edits: [
      {
        file: 'packages/membership/src/planner/vote-move.ts',
        find: '(voters.length > 1 || view.replicas != null)',
        replace: 'view.replicas != null',
      },
    ],
  },
];

export const CLAIMS_MUTANTS: readonly Mutant[] = CLAIMS.map((mutant) => ({ ...mutant, runs: 'claims' }));
