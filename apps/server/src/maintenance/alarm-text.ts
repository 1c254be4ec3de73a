/** The text for an alarm in a status, as in etcd: its clients search for it. */
import { type Alarm, AlarmType } from '@understudy/mvcc';

export function textOfAlarm({ memberId, type }: Alarm): string {
  return `memberID:${memberId} alarm:${nameOfAlarm(type)} `;
}

export function nameOfAlarm(type: Alarm['type']): string {
  return type === AlarmType.corrupt ? 'CORRUPT' : 'NOSPACE';
}
