// What speaks against a copy or a cutover, given the facts of both sides. Pure.
import { AlarmType } from '@understudy/protocol';
import { humanBytes } from '../output/human-bytes.js';
import { disablesPermissions } from './fence.js';
import { CONFIRM, type SeenMember, whyUnobservable } from './stop-evidence.js';

export interface Plan {
  readonly stage: 'copy' | 'cutover';
  readonly assumedStopped: readonly string[];
  readonly hasStopCommand: boolean;
}

export interface EtcdFacts {
  readonly versions: readonly string[];
  readonly members: readonly SeenMember[];
  readonly alarms: readonly AlarmType[];
  readonly authEnabled: boolean;
  readonly usedBytes: number;
  readonly snapshotBytes: number;
  /** 0 if etcd does not tell. */
  readonly quotaBytes: number;
}

export interface TargetMember {
  readonly name: string;
  readonly answers: boolean;
  /** Undefined if the member has not reported. */
  readonly space:
    | { readonly usedBytes: number; readonly quotaBytes: number; readonly freeBytes?: number | undefined }
    | undefined;
}

export interface TargetFacts {
  readonly members: readonly TargetMember[];
  readonly alarms: readonly AlarmType[];
  readonly authEnabled: boolean;
  readonly isClosed: boolean;
  readonly revision: number;
  readonly leases: number;
  readonly clusterVersion: number;
}

export interface Facts {
  readonly etcd: EtcdFacts;
  readonly target: TargetFacts;
  /** Where ctl stores a snapshot. `freeBytes` is null if it cannot write there. */
  readonly tmpdir: { readonly path: string; readonly freeBytes: number | null };
}

export interface Finding {
  readonly severity: 'error' | 'warning';
  readonly text: string;
}

const NEARLY_FULL = 0.9;
const error = (text: string): Finding => ({ severity: 'error', text });
const warning = (text: string): Finding => ({ severity: 'warning', text });

export function findings(facts: Facts, plan: Plan): Finding[] {
  return [targetState, alarms, capacity, etcdMembers, authentication].flatMap((check) => [...check(facts, plan)]);
}

export function targetAlarmText(alarm: AlarmType): string {
  const name = alarm === AlarmType.NOSPACE ? 'NOSPACE' : 'CORRUPT';
  return `this cluster has the alarm ${name}, and would refuse writes; "ctl status" says what to do`;
}

function* targetState({ target }: Facts): Generator<Finding> {
  const { isClosed, revision, leases, clusterVersion, members } = target;
  if (!isClosed && (revision > 1 || leases > 0)) {
    yield error(
      `this cluster is not empty (revision ${revision}, leases: ${leases}); a migration keeps etcd's revisions, so it needs a cluster that was never written to`,
    );
  } else if (!isClosed) {
    yield warning(
      'this cluster runs without --await-migration, so a member with an empty data directory serves clients; add the flag before they get its endpoints',
    );
  }
  if (clusterVersion < 4)
    yield error(
      `this needs cluster version 4, and the cluster has ${clusterVersion}; "ctl status" says when it is raised`,
    );
  for (const { name, answers, space } of members) {
    if (!answers) yield warning(`member ${name} of this cluster is unreachable`);
    else if (space === undefined) yield warning(`the capacity of member ${name} of this cluster is unknown`);
  }
}

function* alarms({ etcd, target }: Facts): Generator<Finding> {
  for (const alarm of new Set(target.alarms)) yield error(targetAlarmText(alarm));
  if (etcd.alarms.includes(AlarmType.NOSPACE)) yield warning('etcd has the alarm NOSPACE, which is not migrated');
}

function* capacity({ etcd, target, tmpdir }: Facts, { stage }: Plan): Generator<Finding> {
  const isFirstCopy = stage === 'copy' && target.revision === 1;
  for (const { name, space } of target.members) {
    if (space === undefined) continue;
    const { quotaBytes, usedBytes, freeBytes = Number.POSITIVE_INFINITY } = space;
    const bytes = isFirstCopy ? etcd.usedBytes : usedBytes;
    const quota = `${name} has a quota of ${humanBytes(quotaBytes)}; raise its --quota-backend-bytes`;
    const taken = `the data takes ${humanBytes(bytes)} of space`;
    if (bytes > NEARLY_FULL * quotaBytes) yield (bytes >= quotaBytes ? error : warning)(`${taken}, and ${quota}`);
    else if (etcd.quotaBytes > quotaBytes)
      yield warning(`etcd may grow to ${humanBytes(etcd.quotaBytes)}, and ${quota}`);
    if (freeBytes <= bytes)
      yield (isFirstCopy ? error : warning)(`${taken}, and the disk of ${name} has ${humanBytes(freeBytes)} free`);
  }
  if (tmpdir.freeBytes !== null && tmpdir.freeBytes > etcd.snapshotBytes) return;
  const lack = tmpdir.freeBytes === null ? 'is not writable' : `has ${humanBytes(tmpdir.freeBytes)} free`;
  yield (isFirstCopy ? error : warning)(
    `etcd's snapshot takes ${humanBytes(etcd.snapshotBytes)}, and ${tmpdir.path} ${lack}; set TMPDIR to a directory with enough free space`,
  );
}

function* etcdMembers({ etcd }: Facts, { stage, assumedStopped, hasStopCommand }: Plan): Generator<Finding> {
  // Through a tunnel, a dead member looks like any other.
  const isDirect = etcd.members.some((member) => whyUnobservable(member) === null);
  for (const member of etcd.members) {
    const { name, hasAnswered } = member;
    const why = whyUnobservable(member);
    if (assumedStopped.includes(name)) {
      if (hasAnswered)
        yield warning(
          `--assume-stopped names ${name}, which is running; a lasting network failure would count as its stop`,
        );
    } else if (isDirect && !hasAnswered) {
      const unreachable = `member ${name} of etcd is unreachable`;
      if (hasStopCommand) yield warning(`${unreachable}; --stop-command must make sure that it is stopped`);
      else
        yield (stage === 'cutover' ? error : warning)(
          `${unreachable}. Start it; or make sure that it stays stopped, and give the cutover --assume-stopped=${name}; or give it --stop-command`,
        );
    } else if (why !== null && !hasStopCommand) {
      yield warning(`the cutover cannot see ${name} stop: ${why}. Give it --stop-command; or ${CONFIRM}`);
    }
  }
}

function* authentication({ etcd, target }: Facts, { stage }: Plan): Generator<Finding> {
  if (etcd.authEnabled && !target.authEnabled) {
    // A cutover ends the exposure, so refusing it would only prolong that.
    yield (stage === 'copy' ? error : warning)(
      'authentication is enabled in etcd, but not in this cluster: until it opens, anybody who reaches it can list the key names and alter the copy. Start it with --initial-root-password-file',
    );
  }
  if (!etcd.authEnabled && target.authEnabled) {
    yield warning('authentication is enabled in this cluster, but not in etcd: clients must log in after the cutover');
  }
  const version = etcd.versions.find(disablesPermissions);
  if (etcd.authEnabled && version !== undefined) {
    yield warning(
      `while etcd ${version} is fenced, it checks no permissions for changes of users and roles. Such changes are reported, and not imported`,
    );
  }
}
