// The fence is etcd's alarm CORRUPT. It stops writes, compaction and the expiry of leases; reads and watches go on. It is
// raised in the name of a member that does not exist, with the id of the target, which tells it from a real alarm.
// In etcd 3.4 and 3.5, any later change of alarms displaces it while it stays listed, so only a refused write proves it.
import { randomUUID } from 'node:crypto';
import {
  AlarmAction,
  AlarmType,
  DeleteRangeRequest,
  etcdErrorName,
  KVService,
  MaintenanceService,
  type RpcError,
} from '@understudy/protocol';
import { CtlError, ExitCode } from '../exit-code.js';
import type { EtcdMember } from './etcd-member.js';
import type { Target } from './target.js';

export const MANUAL_LIFT = 'lift the fence by hand: run "etcdctl alarm disarm" against etcd';

/** Whether the fence of this etcd version lets any user change users and roles. */
export function disablesPermissions(version: string): boolean {
  return /^3\.[45]\./.test(version);
}

/** `isDisplaced`: some member has accepted a write despite the alarm. @throws CtlError if etcd still accepts writes */
export async function raiseFence(member: EtcdMember, target: Target, isDisplaced: boolean): Promise<void> {
  // Raising an alarm that is listed has no effect.
  if (isDisplaced) await liftFence(member, target);
  await setAlarm(member, target, AlarmAction.ACTIVATE);
  if (await refusesWrites(member)) return;
  if (!isDisplaced) return raiseFence(member, target, true);
  throw new CtlError(ExitCode.error, `${member.url} accepts writes despite the alarm CORRUPT, so it cannot be fenced`);
}

export function liftFence(member: EtcdMember, target: Target): Promise<void> {
  return setAlarm(member, target, AlarmAction.DEACTIVATE);
}

async function setAlarm(member: EtcdMember, target: Target, action: AlarmAction): Promise<void> {
  await member.call(MaintenanceService.methods.alarm, { action, memberId: target.clusterId, alarm: AlarmType.CORRUPT });
}

/** Deletes a key that does not exist. That changes nothing, and the alarm NOSPACE does not refuse it. */
export async function refusesWrites(member: EtcdMember): Promise<boolean> {
  const key = Buffer.from(`understudy-fence-probe/${randomUUID()}`);
  try {
    await member.call(KVService.methods.deleteRange, DeleteRangeRequest.create({ key }));
    return false;
  } catch (error) {
    if (etcdErrorName((error as RpcError).text) !== 'corrupt') throw error;
    return true;
  }
}

/** Whether the fence is listed. @throws CtlError if the alarm is raised for another reason */
export async function hasFence(member: EtcdMember, target: Target): Promise<boolean> {
  const alarms = await member.corruptAlarms();
  if (alarms.every(({ memberId }) => memberId === target.clusterId)) return alarms.length > 0;
  throw new CtlError(
    ExitCode.error,
    `etcd has raised the alarm CORRUPT: its members have different data, or a migration to another cluster has fenced it; see "etcdctl alarm list". If that cluster is gone for good, ${MANUAL_LIFT}`,
  );
}
