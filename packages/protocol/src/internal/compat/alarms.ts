/** A member of an earlier release sends alarms, but no problems. */
import type { ClusterProblem, ClusterState } from '../../gen/index.js';
import { outageOf } from '../conditions.js';

export function alarmAsProblem({ kind, memberId, text, advice }: ClusterState['alarms'][number]): ClusterProblem {
  const severity = outageOf(kind) === undefined ? 'warning' : 'critical';
  return { code: kind, severity, memberId, registration: '', machine: '', text, remedy: advice };
}
