/** Guards that do harm in an ordinary operation. */
import type { Edit, Mutant } from './mutant.js';

const ACTIONS = 'packages/cluster/src/identity/actions.ts';
const RUNNING_CHECK = 'packages/cluster/src/member/identity/running-check.ts';

/** An edit that makes a machine unfit if it has less of something than every voter. */
function excludesLess(field: 'heapBytes' | 'quotaBytes'): Edit {
  const find = 'return [...capacityReasons(';
  const isLess = `profiles.length > 0 && profiles.every((voter) => profile.${field} < voter.${field})`;
  return {
    file: 'packages/membership/src/fitness/verdict.ts',
    find,
    replace: `if (${isLess}) return [reason('setting', 'limits', 'it is smaller')]; ${find}`,
  };
}

/** An edit that puts rows at the top of the identity table. */
function firstRows(...rows: string[]): Edit {
  const find = 'const TABLE: readonly Row[] = [';
  return { file: ACTIONS, find, replace: `${find}${rows.join()},` };
}

const OPERATIONS: readonly Omit<Mutant, 'runs'>[] = [
  {
    name: 'copy-joins-original',
    mistake: 'a copy becomes a standby of its original, which its flags do not name',
    edits: [
      firstRows("['same', [], ['connect']]", "['fork', ['logUnread'], ['defer']]", "['original', [], ['stand-by']]"),
      { file: 'packages/cluster/src/machine/standby-mode.ts', find: 'lastUrls.length === 0 ||', replace: 'true ||' },
    ],
  },
  {
    name: 'moved-voter-yields',
    mistake: 'an only voter that has moved sets its writes aside when its old host runs again',
    edits: [firstRows("['original', [], [_, _, _, 'stand-by']]")],
  },
  {
    name: 'fork-not-reported',
    mistake: 'two hosts serve diverged data, and the status does not say so',
    edits: [{ file: RUNNING_CHECK, find: 'this.#reports.fork(own, fork);', replace: '' }],
  },
  {
    name: 'smaller-machine-excluded',
    mistake: 'a machine with less memory than the voters gets no vote, although it holds the state',
    edits: [excludesLess('heapBytes')],
  },
  {
    name: 'lower-quota-excluded',
    mistake: 'a standby with a lower quota than the voters replaces no lost voter',
    edits: [excludesLess('quotaBytes')],
  },
  {
    name: 'stranger-stops-restart',
    mistake: 'a member with a log refuses to start if only another cluster answers',
    edits: [
      {
        file: 'packages/cluster/src/member/member-log.ts',
        find: 'return reports;',
        replace: 'return found;',
      },
      {
        file: 'packages/cluster/src/bootstrap/restart.ts',
        find: 'const contacts = ',
        replace:
          "if (report === undefined && reports.length > 0) throw Object.assign(new Error('a stranger answers'), { name: 'ConfigError' }); const contacts = ",
      },
    ],
  },
  {
    name: 'renumbering-needs-bootstrap',
    mistake: 'members find each other at new addresses only with `--bootstrap`',
    edits: [
      {
        file: RUNNING_CHECK,
        find: 'if (!this.#isStopped) this.#connect(',
        replace: 'if (!this.#isStopped && this.#options.hasDynamicAddresses) this.#connect(',
      },
    ],
  },
];

export const OPERATION_MUTANTS: readonly Mutant[] = OPERATIONS.map((mutant) => ({ ...mutant, runs: 'operations' }));
