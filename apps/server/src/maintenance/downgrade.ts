/**
 * etcdserverpb.Maintenance.Downgrade. etcd rewrites its data for the release before this one, so that its servers can
 * take over. No server of that release reads the data of this cluster, so that no downgrade is ever begun: what etcd
 * refuses is refused in its words, and the one step that it would make with the reason.
 */
import {
  DowngradeAction,
  type DowngradeRequest,
  type DowngradeResponse,
  etcdErrors,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import { clusterVersion } from '../member/api-version.js';
import type { Member } from '../member/member.js';

/** As in etcd, the patch number may be left out, and does not count. */
const VERSION = /^(\d+)\.(\d+)(?:\.\d+(?:[-+][\w.+-]+)?)?$/;

export async function downgrade(member: Member, { action, version }: DowngradeRequest): Promise<DowngradeResponse> {
  const current = clusterVersion(member.state.members.list());
  // No downgrade is ever under way, and etcd's answer is then the same.
  if (action === DowngradeAction.CANCEL) return { header: member.header(), version: minor(current) };
  if (action !== DowngradeAction.VALIDATE && action !== DowngradeAction.ENABLE) {
    throw new RpcError(StatusCode.UNKNOWN, 'etcdserver: unknown method', { outcome: 'not-applied' });
  }
  const target = VERSION.exec(version);
  if (target === null) throw RpcError.from(etcdErrors.wrongDowngradeVersionFormat);
  const [, major, below] = target.map(Number);
  const [ownMajor, ownMinor] = current.split('.').map(Number) as [number, number];
  if (major !== ownMajor || below !== ownMinor - 1) throw RpcError.from(etcdErrors.invalidDowngradeTargetVersion);
  throw new RpcError(
    StatusCode.FAILED_PRECONDITION,
    `understudy: no server of version ${major}.${below} reads the data of this cluster; to roll back to etcd, convert a snapshot with 'ctl snapshot export'`,
    { outcome: 'not-applied' },
  );
}

function minor(version: string): string {
  return version.split('.').slice(0, 2).join('.');
}
