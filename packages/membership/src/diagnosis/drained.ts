/** Machines that an operator has taken out and that still run, with the command that brings them back. */
import { checkAddMember } from '../commands/add-check.js';
import type { Policy } from '../policy/policy.js';
import type { ClusterView } from '../view/cluster-view.js';
import { formatId } from '../view/format-id.js';
import type { StandbyView } from '../view/standby-view.js';
import { memberArgument } from './member-argument.js';
import { type Problem, problemOf } from './problem.js';
import { withCommand } from './remedy.js';

const MAX_NAMED = 6;

export function drainedProblems(view: ClusterView, policy: Policy): Problem[] {
  const drained = view.standbys.filter(({ drained, connected, standbyOnly }) => drained && connected && !standbyOnly);
  return drained.slice(0, MAX_NAMED).map((standby) => {
    const { name, registrationId, peerUrls } = standby;
    const problem = problemOf('standby-drained', { name, registration: formatId(registrationId) });
    const check = checkAddMember(view, { id: 0, role: 'learner', peerUrls }, policy);
    if (!check.ok) return { ...problem, remedy: `It cannot be added again now: ${check.text}.` };
    return withCommand(problem, addAsSpare(standby), (command) => `To use it as a spare, run ${command}.`);
  });
}

/** The machine then fills a free place or replaces a failed voter, but does not become one voter more. */
export function addAsSpare(standby: Pick<StandbyView, 'name' | 'registrationId' | 'peerUrls'>): string[] {
  const name = memberArgument({ id: standby.registrationId, name: standby.name }, []);
  return ['member', 'add', name, '--learner', '--promote=size,failover', `--peer-urls=${standby.peerUrls.join()}`];
}
