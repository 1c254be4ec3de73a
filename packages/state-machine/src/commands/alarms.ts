/** Commands for alarms: clients list and disarm them, members raise them. */
import type { Mvcc } from '@understudy/mvcc';
import { AlarmAction, AlarmRequest, MaintenanceService } from '@understudy/protocol';
import { command } from './command.js';

/** The listed alarms, or the one that was raised or disarmed, if any. */
export interface AlarmsChanged {
  readonly ok: true;
  readonly alarms: readonly { readonly memberId: number; readonly type: number }[];
}

export const changeAlarms = command({
  kind: 43,
  since: 1,
  codec: AlarmRequest,
  permission: MaintenanceService.methods.alarm.permission,
  needsSpace: 'exempt',
  apply: (request, { mvcc }) => change(mvcc, request),
});

/** Proposed by members. */
export const raiseAlarm = command({ ...changeAlarms, kind: 44, since: 1, permission: null });

function change({ alarms }: Mvcc, { action, memberId, alarm }: AlarmRequest): AlarmsChanged {
  if (action === AlarmAction.GET) return { ok: true, alarms: alarms.list(alarm) };
  const changed = action === AlarmAction.ACTIVATE ? alarms.raise(memberId, alarm) : alarms.disarm(memberId, alarm);
  return { ok: true, alarms: changed === null ? [] : [changed] };
}
