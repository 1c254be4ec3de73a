// The checks before the copy and before the fence: gathers the facts of both sides, and changes neither.
import { access, constants } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import {
  AlarmAction,
  AlarmRequest,
  type AlarmType,
  AuthService,
  LeaseService,
  MaintenanceService,
} from '@understudy/protocol';
import { systemDisk } from '@understudy/store';
import { CtlError, ExitCode } from '../exit-code.js';
import { isAuthEnabled } from './etcd-tables.js';
import { isFenced, type Move } from './move.js';
import { type OldMembers, startedMembers } from './old-members.js';
import { type EtcdFacts, type Facts, findings, type Plan, type TargetFacts } from './preflight-findings.js';
import { whyUnobservable } from './stop-evidence.js';
import type { Target } from './target.js';

/** Prints the warnings, and leaves `members` surveyed. @throws CtlError with all errors */
export async function preflight(move: Move, members: OldMembers, plan: Plan): Promise<void> {
  const [etcd, target, tmpdir] = await Promise.all([etcdFacts(move, members), targetFacts(move), tmpdirFacts()]);
  const errors: string[] = [];
  for (const { severity, text } of findings({ etcd, target, tmpdir }, plan)) {
    if (severity === 'error') errors.push(text);
    else move.reporter.warn(text);
  }
  if (errors.length === 0) return;
  const state = isFenced(move.target.status?.phase)
    ? 'etcd is still fenced; "ctl migrate abort" lifts the fence'
    : 'Nothing was changed';
  throw new CtlError(ExitCode.error, `${errors.join('. Also, ')}. ${state}`);
}

export async function targetAlarms(target: Target): Promise<AlarmType[]> {
  const { alarms } = await target.call(
    MaintenanceService.methods.alarm,
    AlarmRequest.create({ action: AlarmAction.GET }),
  );
  return alarms.map(({ alarm }) => alarm);
}

function etcdFacts({ source }: Move, members: OldMembers): Promise<EtcdFacts> {
  return source.use(async (member) => {
    await members.survey(await startedMembers(member));
    // A busy member may miss one probe.
    if (members.seen.some((each) => whyUnobservable(each) !== null)) await members.survey(members.list);
    const { version, dbSize, dbSizeInUse, dbSizeQuota } = await member.status();
    return {
      versions: [version, ...members.versions],
      members: members.seen,
      alarms: (await member.alarms()).map(({ alarm }) => alarm),
      authEnabled: await isAuthEnabled(member),
      usedBytes: dbSizeInUse,
      snapshotBytes: dbSize,
      quotaBytes: dbSizeQuota,
    };
  });
}

async function targetFacts({ client, target }: Move): Promise<TargetFacts> {
  const { isClosed, signal } = target;
  const { enabled, header } = await target.call(AuthService.methods.authStatus, {});
  const alarms = await targetAlarms(target);
  // It is refused if another member has the flag that closes it. The claim checks again.
  const listed = isClosed
    ? null
    : await client.call(LeaseService.methods.leaseLeases, {}, { signal }).catch(() => null);
  const { status, reports, clusterVersion } = (await client.ladder.picture({ signal })).state;
  const members = (status?.members ?? []).map(({ id, name, answers }) => {
    return { name, answers, space: reports.find((report) => report.id === id) };
  });
  const content = { revision: header?.revision ?? 1, leases: listed?.leases.length ?? 0 };
  return { members, alarms, authEnabled: enabled, isClosed, clusterVersion, ...content };
}

async function tmpdirFacts(): Promise<Facts['tmpdir']> {
  const path = tmpdir();
  try {
    await access(path, constants.W_OK);
    return { path, freeBytes: (await systemDisk.freeBytes?.(path)) ?? Number.POSITIVE_INFINITY };
  } catch {
    return { path, freeBytes: null };
  }
}
