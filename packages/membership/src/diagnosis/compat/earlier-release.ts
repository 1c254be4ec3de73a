/**
 * The only parser of status texts. Earlier releases send some facts only as sentences, whose wording can no longer
 * change. It must never be given an answer that has typed problems.
 */
import { formatId } from '../../view/format-id.js';
import { type Problem, problemOf } from '../problem.js';

interface EarlierStatus {
  readonly members: readonly { readonly id: number; readonly name: string; readonly registration: string }[];
  /** The leader's explanation: the quorum, then faults, actions and holds. */
  readonly explain?: readonly string[];
  readonly actions?: readonly { readonly text: string }[];
  readonly decisions?: readonly { readonly text: string }[];
  /** The faults in the view of one member. */
  readonly faults?: readonly string[];
}

interface EarlierFacts {
  readonly problems: Problem[];
  /** The texts of the actions that a pause prevents. */
  readonly pausedActions: string[];
  /** The names that activated standbys had, by registration. */
  readonly standbyNames: ReadonlyMap<string, string>;
}

const PAUSED = 'but for the pause: ';

/** Recovers the facts from the status of a server that sends no typed problems. */
export function parseEarlierStatus(status: EarlierStatus): EarlierFacts {
  const { members, explain = [], actions = [], decisions = [], faults = [] } = status;
  const isPlan = (line: string): boolean =>
    line.startsWith('hold: ') || line.startsWith(PAUSED) || actions.some(({ text }) => text === line);
  const problems = [...explain.slice(1).filter((line) => !isPlan(line)), ...faults].map((line) => {
    const [, who, cause] = /^member (.+?) cannot be reached: (.*)$/s.exec(line) ?? [];
    const member = members.find(({ id, name }) => (name || formatId(id)) === who);
    if (member !== undefined) return problemOf('unreachable', member, cause);
    return problemOf(line.startsWith('the cluster has version ') ? 'version-pending' : 'other', null, line);
  });
  const standbys = decisions.flatMap(({ text }) => [...text.matchAll(/standby (.+?) \(([0-9a-f]{16})\)/g)]);
  return {
    problems,
    pausedActions: explain.filter((line) => line.startsWith(PAUSED)).map((line) => line.slice(PAUSED.length)),
    standbyNames: new Map(standbys.map(([, name = '', registration = '']) => [registration, name])),
  };
}
