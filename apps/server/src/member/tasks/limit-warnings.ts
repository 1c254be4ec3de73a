/** Announces the limits that a member is about to reach, in its status and in its log. */
import type { Tasks } from '@understudy/cluster/internal/machine';
import { type Problem, problemOf } from '@understudy/membership';
import type { Environment } from '../../environment.js';
import { spaceProblems } from '../health/space-problems.js';
import type { Member } from '../member.js';

const CHECK_INTERVAL_MS = 500;
const LOG_INTERVAL_MS = 3_600_000;
const MEASURE_INTERVAL_MS = 15_000;

/** The shares are those of the alerts. The heap has to stay above its share, since part of it is garbage. */
const PROCESS_LIMITS = [
  { code: 'heap-nearly-full', resource: 'heap', share: 0.7, forMs: 300_000 },
  { code: 'few-descriptors', resource: 'descriptors', share: 0.8, forMs: 0 },
] as const;

export function warnOfLimits(member: Member, tasks: Tasks, { processUsage }: Environment): void {
  const processProblems = processUsage ? watchProcess(member, tasks, processUsage) : () => [];
  member.watchedProblems.push(processProblems);
  const quietUntilMs = new Map<string, number>();
  tasks.every(CHECK_INTERVAL_MS, () => {
    for (const { code, text, remedy } of [...spaceProblems(member), ...processProblems()]) {
      if (performance.now() < (quietUntilMs.get(code) ?? 0)) continue;
      quietUntilMs.set(code, performance.now() + LOG_INTERVAL_MS);
      // The users of an app have neither flags nor ctl.
      member.logger.warn({ code }, member.isUnattended ? text : `${text}. ${remedy}`);
    }
  });
}

function watchProcess(
  member: Member,
  tasks: Tasks,
  measure: NonNullable<Environment['processUsage']>,
): () => Problem[] {
  const self = { id: member.id, name: member.config.name };
  const lowAtMs = { heap: performance.now(), descriptors: performance.now() };
  let problems: Problem[] = [];
  tasks.every(MEASURE_INTERVAL_MS, () => {
    const [usage, nowMs] = [measure(), performance.now()];
    problems = PROCESS_LIMITS.flatMap(({ code, resource, share, forMs }) => {
      if (usage[resource] <= share) lowAtMs[resource] = nowMs;
      return nowMs - lowAtMs[resource] > forMs
        ? problemOf(code, self, `it uses ${Math.round(100 * usage[resource])}%`)
        : [];
    });
  });
  return () => problems;
}
