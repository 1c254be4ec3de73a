/** Finds problems that do no harm yet, but would when something else fails. */
import { shortfallsOf } from '../fitness/shortfall.js';
import { describeReasons, verdictOf } from '../fitness/verdict.js';
import type { Policy } from '../policy/policy.js';
import { brokenLinks } from '../rules/tolerance.js';
import { type ClusterView, describeMember, MemberRole, type MemberView, membersInRole } from '../view/cluster-view.js';
import { formatId } from '../view/format-id.js';
import type { StandbyView } from '../view/standby-view.js';
import { crowdedZones } from './crowded-zones.js';
import { type Problem, problemOf } from './problem.js';
import { setSize, withCommand } from './remedy.js';
import { oddSize, underSizeProblems } from './voter-count.js';

const MAX_NAMED_STANDBYS = 5;

export function redundancyProblems(view: ClusterView, policy: Policy): Problem[] {
  const links = brokenLinks(view).map((pair) => pair.map((voter) => voter.name || describeMember(voter)).sort());
  return [
    ...underSizeProblems(view, policy),
    ...links.map((names) => problemOf('link-down', null, names.join(' and '))),
    ...zoneProblems(view, policy),
    ...view.members
      .filter(({ answers, role }) => answers && role !== MemberRole.Reader)
      .flatMap((member) => fitnessProblems(view, member)),
    ...standbyProblems(view),
  ];
}

export function zoneProblems(view: ClusterView, policy: Policy): Problem[] {
  const voters = membersInRole(view, MemberRole.Voter).length;
  const crowded = crowdedZones(view, policy);
  return crowded.map((row) => {
    const problem = problemOf('zone-majority', null, `${row.zone} has ${row.voters} of ${voters} voters`);
    const hasOneTooMany = crowded.length === 1 && 2 * row.voters === voters && oddSize(view, policy) === voters - 1;
    if (!hasOneTooMany) return problem;
    return withCommand(problem, setSize(voters - 1), (command) => `For one voter fewer in that zone, run ${command}.`);
  });
}

/** A standby that is down, or waits for an approval, is reported as such. */
function standbyProblems(view: ClusterView): Problem[] {
  const problems = view.standbys
    .filter(
      ({ connected, untrusted, standbyOnly, drained }) =>
        connected && untrusted === undefined && !standbyOnly && !drained,
    )
    .flatMap((standby) => fitnessProblems(view, standby));
  return [
    ...firstFew(problems, 'unfit', 'are not eligible to vote: see "ctl standby list"'),
    ...firstFew(problems, 'limits-cluster', 'would limit the cluster as voters'),
  ];
}

function firstFew(all: readonly Problem[], code: 'unfit' | 'limits-cluster', says: string): Problem[] {
  const problems = all.filter((problem) => problem.code === code);
  const more = problems.length - MAX_NAMED_STANDBYS;
  if (more <= 1) return problems;
  return [
    ...problems.slice(0, MAX_NAMED_STANDBYS),
    { ...problemOf(code, null), text: `${more} more standbys ${says}` },
  ];
}

function fitnessProblems(view: ClusterView, machine: MemberView | StandbyView): Problem[] {
  const verdict = verdictOf(view, machine);
  const code = verdict.state === 'unfit' ? 'unfit' : 'limits-cluster';
  const reasons = code === 'unfit' ? verdict.reasons : shortfallsOf(view, machine);
  if (reasons.length === 0) return [];
  const subject = 'id' in machine ? machine : { name: machine.name, registration: formatId(machine.registrationId) };
  return [
    { ...problemOf(code, subject, describeReasons(reasons)), remedy: reasons.map(({ remedy }) => remedy).join(' ') },
  ];
}
