/**
 * A cluster's state as an operator reads it first: one word, one sentence, and the problems. `ctl status` and the console
 * both print this, so they cannot disagree. It is stricter than the state's `condition`: every warning counts. Pure.
 */
import type { BackupStatus, ClusterProblem, ClusterState, ClusterStatusResponse } from '../gen/index.js';
import { CONDITIONS, outageOf } from './conditions.js';
import { hasSlowDisk, REPORT_FRESH_MS } from './member-performance.js';

export interface ClusterHealth {
  /** Unavailable: writes fail. Degraded: they work, and something needs attention. */
  readonly level: 'Healthy' | 'Degraded' | 'Unavailable';
  /** Writes fail, data is at risk, or the failure tolerance is used up. */
  readonly isUrgent: boolean;
  readonly sentence: string;
}

export function clusterHealth(state: ClusterState): ClusterHealth {
  const { status, migration } = state;
  if (!state.confirmed || status === undefined) {
    return state.condition === 'no-quorum'
      ? unavailable('The quorum is lost: writes fail until more voters return.')
      : unavailable('No leader answers: writes fail until one does.');
  }
  const problems = (state.problems?.items ?? []).filter(({ severity }) => severity !== 'info');
  const [outage] = problems.flatMap(({ code }) => outageOf(code) ?? []);
  if (outage !== undefined) return unavailable(outage);
  // A migration that makes progress is not listed as a problem.
  if ((migration?.phase ?? 'open') !== 'open') return unavailable(CONDITIONS.migrating.outage);
  if (status.answeringVoters < status.quorum) return belowQuorum(status);
  return whileServing(status, problems);
}

/** A voter with a full disk counts as down, but acknowledges entries until its reserve is used up. */
function belowQuorum({ members, quorum }: ClusterStatusResponse): ClusterHealth {
  const storing = members.filter(({ role, answers, fault }) => role === 'voter' && (answers || fault === 'disk-full'));
  if (storing.length < quorum) return unavailable('Too few voters can store changes: writes fail.');
  const sentence = 'The quorum needs a voter whose disk is full: writes may stop at any moment.';
  return { level: 'Degraded', isUrgent: true, sentence };
}

function unavailable(sentence: string): ClusterHealth {
  return { level: 'Unavailable', isUrgent: true, sentence };
}

function whileServing(status: ClusterStatusResponse, problems: ClusterProblem[]): ClusterHealth {
  const [worst] = problems;
  const { voters, quorum, failureTolerance, wantedVoters = 0 } = status;
  const isReduced = failureTolerance < voters - quorum || voters < wantedVoters;
  const isCritical = worst?.severity === 'critical';
  const outage = isCritical ? undefined : voterOutage(status);
  const summary = isCritical ? undefined : (slowStorage(status, problems) ?? completedFailovers(status, worst));
  const cause = summary ?? worst?.text ?? (isReduced ? 'Redundancy is reduced' : undefined);
  const survives = `cluster survives ${failureTolerance} ${failureTolerance === 1 ? 'failure' : 'failures'}.`;
  if (outage === undefined && cause === undefined) {
    const small = `With only ${voters === 1 ? '1 voter' : `${voters} voters`}, one failure stops writes.`;
    return { level: 'Healthy', isUrgent: false, sentence: failureTolerance === 0 ? small : `The ${survives}` };
  }
  const outlook = failureTolerance === 0 ? 'one more failure stops writes.' : `the ${survives}`;
  return {
    level: 'Degraded',
    isUrgent: isCritical || (isReduced && failureTolerance === 0),
    sentence: outage === undefined ? `${cause}; ${outlook}` : `${outage}: ${outlook}`,
  };
}

function voterOutage({ members }: ClusterStatusResponse): string | undefined {
  const down = members.filter(({ role, answers }) => role === 'voter' && !answers);
  if (down.length === 0) return undefined;
  const who = down.length === 1 ? `${down[0]?.name || 'A voter'} is` : `${down.length} voters are`;
  return `${who} ${down.some(({ fault }) => fault) ? 'out of service' : 'down'}`;
}

function slowStorage({ members }: ClusterStatusResponse, items: ClusterProblem[]): string | undefined {
  const voters = members.filter(({ role }) => role === 'voter');
  const areAllSlow = voters.length > 1 && voters.every(({ id }) => hasSlowDisk({ items }, id));
  return areAllSlow ? 'The disks of all voters are slow' : undefined;
}

/** Says who replaced whom, if the worst problem is only that a replaced voter is still down. */
function completedFailovers({ members }: ClusterStatusResponse, worst: ClusterProblem | undefined): string | undefined {
  const failovers = members.flatMap(({ id, name, answers, fault, replacedBy }) => {
    const successor = members.find((member) => member.id === replacedBy);
    return answers || fault || successor === undefined ? [] : [{ id, text: `${successor.name} replaced ${name}` }];
  });
  if (worst?.code !== 'unreachable' || !failovers.some(({ id }) => id === worst.memberId)) return undefined;
  return failovers
    .map(({ text }) => `${text}, which is down`)
    .sort()
    .join('; ');
}

export function hasExpiredCertificate(problems: ClusterState['problems'], id: number): boolean {
  return problems?.items.some(({ code, memberId }) => code === 'certificate-expired' && memberId === id) === true;
}

const SIZE_ORIGINS: Readonly<Record<string, string>> = {
  operator: ', set by an operator',
  leader: ', recorded by the leader; it follows your member commands',
  replicas: '; it follows the number of replicas',
};

/** The wanted number of voters and who chose it, as a sentence. */
export function sizeSentence({ wantedVoters, sizeChosenBy = '' }: ClusterStatusResponse): string {
  if (wantedVoters === undefined) return 'activeSize is not set; it follows your member commands.';
  return `activeSize is ${wantedVoters}${SIZE_ORIGINS[sizeChosenBy] ?? ''}.`;
}

/** Problems of one kind that have the same remedy. */
export type ProblemGroup = [ClusterProblem, ...ClusterProblem[]];

/** The most severe come first, and the machines of a group are in the order of their names. */
export function problemGroups(state: ClusterState): ProblemGroup[] {
  const groups = new Map<string, ProblemGroup>();
  for (const problem of state.problems?.items ?? []) {
    const key = `${problem.code} ${problem.remedy || problem.text}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [problem]);
    else group.push(problem);
  }
  return [...groups.values()].map((group) =>
    group.sort((a, b) => a.machine.localeCompare(b.machine, 'en', { numeric: true })),
  );
}

interface BackupFault {
  readonly code: `backup-${'missing' | 'not-shared' | 'unconfigured' | 'late' | 'failing'}`;
  readonly detail: string;
}

/** The problems that a state has outside its own list: in the members' fresh reports, and in the status of backups. */
export function reportedProblems(
  { reports, backup }: Pick<ClusterState, 'reports' | 'backup'>,
  describe: (code: BackupFault['code'], machine: null, detail: string) => ClusterProblem,
): ClusterProblem[] {
  const reported = reports.flatMap(({ ageMs, problems }) => (ageMs < REPORT_FRESH_MS ? (problems?.items ?? []) : []));
  const fault = backup && backupFault(backup);
  return fault ? [...reported, describe(fault.code, null, fault.detail)] : reported;
}

function backupFault({ problem, error, ageMs }: BackupStatus): BackupFault | null {
  if (problem === 'backup-missing' || problem === 'backup-not-shared' || problem === 'backup-unconfigured')
    return { code: problem, detail: error };
  if (problem === 'backup-late') return { code: problem, detail: `no good backup for ${Math.round(ageMs / 1000)} s` };
  return error ? { code: 'backup-failing', detail: error } : null;
}
