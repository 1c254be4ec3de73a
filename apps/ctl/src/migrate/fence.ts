// The fence is etcd's alarm CORRUPT. It stops writes, compaction and the expiry of leases; reads and watches go on. It is
// raised in the name of a member that does not exist, with the id of the target, which tells it from a real alarm.
import { AlarmAction, AlarmType, MaintenanceService } from '@understudy/protocol';
import { CtlError, ExitCode } from '../exit-code.js';
import type { EtcdMember } from './etcd-member.js';
import type { Target } from './target.js';

export async function setFence(member: EtcdMember, target: Target, state: 'raised' | 'lifted'): Promise<void> {
  const action = state === 'raised' ? AlarmAction.ACTIVATE : AlarmAction.DEACTIVATE;
  await member.call(MaintenanceService.methods.alarm, { action, memberId: target.clusterId, alarm: AlarmType.CORRUPT });
}

/** @throws CtlError if the alarm is raised for another reason */
export async function hasFence(member: EtcdMember, target: Target): Promise<boolean> {
  const alarms = await member.corruptAlarms();
  if (alarms.every(({ memberId }) => memberId === target.clusterId)) return alarms.length > 0;
  throw new CtlError(
    ExitCode.error,
    'etcd has raised the alarm CORRUPT: its members have different data, or a migration to another cluster has fenced it; see "etcdctl alarm list"',
  );
}
