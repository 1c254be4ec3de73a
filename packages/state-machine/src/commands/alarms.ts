/** Commands for alarms: clients list and disarm them, members raise them, and the leader clears some. */
import { AlarmType, type Mvcc } from '@understudy/mvcc';
import { AlarmAction, AlarmRequest, MaintenanceService } from '@understudy/protocol';
import { versionedCodec } from '@understudy/store/internal';
import { command } from './command.js';

const COMMAND_VERSION = 1;

/** The alarms that were listed, raised or disarmed. */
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

/** Proposed by members. It records no origin, so the alarm stays until it is disarmed. */
export const raiseAlarm = command({ ...changeAlarms, kind: 44, since: 1, permission: null });

/** Proposed by a member that lacks capacity for a write. */
export const raiseSpaceAlarm = command<{ readonly memberId: number }, AlarmsChanged>({
  kind: 47,
  since: 6,
  codec: versionedCodec(COMMAND_VERSION, 'alarm about space'),
  permission: null,
  needsSpace: 'exempt',
  apply: ({ memberId }, { mvcc }) => {
    mvcc.alarms.raise(memberId, AlarmType.noSpace, 'member');
    return { ok: true, alarms: [{ memberId, type: AlarmType.noSpace }] };
  },
});

/** Proposed by the leader. The origin is checked here, since an operator may have raised the alarm too meanwhile. */
export const clearSpaceAlarms = command<object, AlarmsChanged>({
  kind: 48,
  since: 6,
  codec: { encode: () => new Uint8Array(0), decode: () => ({}) },
  permission: null,
  needsSpace: 'exempt',
  apply: (_request, { mvcc }) => {
    const alarms = mvcc.alarms.list(AlarmType.noSpace).filter(({ origin }) => origin === 'member');
    for (const { memberId, type } of alarms) mvcc.alarms.disarm(memberId, type);
    return { ok: true, alarms };
  },
});

function change({ alarms }: Mvcc, { action, memberId, alarm }: AlarmRequest): AlarmsChanged {
  if (action === AlarmAction.GET) return { ok: true, alarms: alarms.list(alarm) };
  const changed = action === AlarmAction.ACTIVATE ? alarms.raise(memberId, alarm) : alarms.disarm(memberId, alarm);
  return { ok: true, alarms: changed === null ? [] : [changed] };
}
