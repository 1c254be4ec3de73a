// ctl migrate cutover: fences etcd, takes what is left, proves both sides equal, and opens the target once etcd has
// stopped. The target keeps the phase and the proof, so the command can be run again after any interruption.
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import {
  AuthService,
  MaintenanceService,
  type MigratedUsers,
  type MigrationProof,
  MigrationService,
} from '@understudy/protocol';
import { badArgs, CtlError, describeError, ExitCode } from '../exit-code.js';
import { counted } from '../snapshots/summary.js';
import type { EtcdMember } from './etcd-member.js';
import { listUsers, readLeases, readUsers } from './etcd-tables.js';
import { disablesPermissions, hasFence, liftFence, raiseFence, refusesWrites } from './fence.js';
import { Follower } from './follower.js';
import { type Change, Handover, type StopOptions } from './handover.js';
import { BEGIN_AGAIN, isFenced, type Move, noMove } from './move.js';
import { OldMembers, startedMembers } from './old-members.js';
import { PinnedUsers, UNVERIFIED_USERS, userChanges } from './pinned-users.js';
import { preflight, targetAlarms } from './preflight.js';
import { targetAlarmText } from './preflight-findings.js';
import { secondsSince } from './reporter.js';

const MAX_CATCH_UP_MS = 120_000;
const HASH_TIMEOUT_MS = 600_000;
const LEASES_A_STEP = 2000;
const POLL_MS = 200;

export interface CutoverOptions extends StopOptions {
  readonly dryRun?: boolean | undefined;
}

export class Cutover {
  readonly #move: Move;
  readonly #options: CutoverOptions;
  readonly #members: OldMembers;
  readonly #follower: Follower;
  /** As last read from etcd. */
  #users: MigratedUsers | null = null;
  #pinned: PinnedUsers | null = null;
  /** Null if an earlier run has raised the fence. */
  #fencedAtMs: number | null = null;

  constructor(move: Move, options: CutoverOptions) {
    this.#move = move;
    this.#options = options;
    this.#members = new OldMembers(move);
    this.#follower = new Follower(move, { takesOver: move.target.isDriven });
  }

  async run(): Promise<void> {
    const { source, target, reporter } = this.#move;
    const { dryRun = false, etcdStopped = false } = this.#options;
    const { status, isDriven } = target;
    if (status === undefined) throw noMove();
    if (status.phase === 'open') return reporter.say(`This cluster is open: it has ${status.summary}`);
    if (status.phase === 'copying' || status.phase === 'aborted') {
      throw new CtlError(ExitCode.error, `"ctl migrate" must be in sync first; ${status.summary}`);
    }
    await (status.proof === undefined ? this.#checkBeforeProof() : this.#checkAfterProof(status.proof));
    if (dryRun) return reporter.say('The cutover can proceed; nothing was changed');
    const { enabled: hadAuth } = await target.call(AuthService.methods.authStatus, {});
    await target.claim('cutover', source, { force: etcdStopped });
    if (target.pinnedUsers !== undefined) this.#pinned = new PinnedUsers(target.pinnedUsers, 'target', reporter);
    try {
      await this.#proveAndOpen({ wasWatched: isDriven && etcdStopped });
    } catch (error) {
      if (!(await this.#isOpenedByAnother())) throw error;
    }
    this.#reportOpen(hadAuth);
  }

  async #checkBeforeProof(): Promise<void> {
    const { source, target } = this.#move;
    const { assumedStopped, stopCommand, etcdStopped } = this.#options;
    if (etcdStopped === true) {
      throw badArgs(
        '--etcd-stopped finishes a cutover that has verified both sides; run "ctl migrate cutover" first, with etcd running',
      );
    }
    await source.check(
      isFenced(target.status?.phase) ? '; verification needs etcd: start it, and run this command again' : '',
    );
    await source.use((member) => hasFence(member, target));
    this.#checkNames(await source.use(startedMembers));
    await preflight(this.#move, this.#members, {
      stage: 'cutover',
      assumedStopped,
      hasStopCommand: stopCommand !== undefined,
    });
  }

  /** etcd may be stopped by now, and then nothing is gained by refusing to open. */
  async #checkAfterProof({ members, reach }: MigrationProof): Promise<void> {
    const { target, reporter } = this.#move;
    this.#checkNames(members);
    const [answering] = await this.#members.survey(members, reach);
    if (answering !== undefined && this.#options.etcdStopped === true) {
      throw new CtlError(ExitCode.error, `etcd has not stopped: ${answering} answers. This cluster stays closed`);
    }
    const [alarm] = await targetAlarms(target);
    if (alarm === undefined) return;
    if (answering === undefined) return reporter.warn(targetAlarmText(alarm));
    throw new CtlError(
      ExitCode.error,
      `${targetAlarmText(alarm)}. etcd is still fenced; "ctl migrate abort" lifts the fence`,
    );
  }

  #checkNames(members: MigrationProof['members']): void {
    const names = members.map(({ name }) => name);
    const unknown = this.#options.assumedStopped.find((name) => !names.includes(name));
    if (unknown !== undefined)
      throw badArgs(`--assume-stopped: etcd has no member ${unknown}; it has ${names.join(', ')}`);
  }

  async #proveAndOpen(earlier: { wasWatched: boolean }): Promise<void> {
    const { target, reporter } = this.#move;
    const handoverOf = (proof: MigrationProof, options: StopOptions): Handover =>
      new Handover({ ...this.#move, members: this.#members, pinned: this.#pinned, proof }, options);
    let change: Change | null = null;
    if (target.status?.proof !== undefined) {
      const handover = handoverOf(target.status.proof, this.#options);
      change = (await handover.checkProof(earlier)) ?? (await handover.run());
    }
    while (target.status?.phase !== 'open') {
      if (change !== null) reporter.say(`Leave etcd running: ${change.what}, so verification restarts`);
      const proof = await this.#fenceAndProve(change?.isFenceBroken === true);
      // etcd has just answered, whatever the operator has said before.
      change = await handoverOf(proof, { ...this.#options, etcdStopped: false }).run();
    }
  }

  async #fenceAndProve(isFenceBroken: boolean): Promise<MigrationProof> {
    const { source, target, reporter } = this.#move;
    // The proof is void at once, even if etcd never answers again.
    if (target.status?.phase === 'proven') await target.step({ phase: 'fenced' });
    const isListed = await source.use((member) => hasFence(member, target));
    if (!isListed && !isFenced(target.status?.phase)) await this.#prepare();
    await target.step({ phase: 'fenced', pinnedUsers: await this.#pinUsers(isListed) });
    try {
      if (!isListed) this.#fencedAtMs = performance.now();
      await source.use((member) => raiseFence(member, target, isFenceBroken));
      const revision = await source.use((member) => member.revision());
      reporter.say(`Fenced etcd at revision ${revision}: it takes no writes`);
      await this.#follower.reach(revision);
      return await source.use((member) => this.#prove(member));
    } catch (error) {
      throw this.#move.io.interrupted.aborted ? error : await this.#giveBack(error);
    }
  }

  /** Whatever can be done before the fence makes the pause shorter. */
  async #prepare(): Promise<void> {
    const { source, reporter } = this.#move;
    this.#pinned = null;
    await this.#follower.reach(source.revision);
    this.#users = await source.use((member) => readUsers(member, null, reporter));
    if (await this.#follower.catchUp(MAX_CATCH_UP_MS)) return;
    const text =
      'this cluster does not catch up with the writes to etcd; etcd is not fenced. Try again with fewer writes';
    throw new CtlError(ExitCode.error, text);
  }

  /** Returns the users for the target to store, if this etcd needs that and it has none. */
  async #pinUsers(isFenceListed: boolean): Promise<MigratedUsers | undefined> {
    const { source, reporter } = this.#move;
    if (this.#pinned !== null || ![source.version, ...this.#members.versions].some(disablesPermissions))
      return undefined;
    const users = await source.use(async (member) => {
      const known = this.#users;
      const isCurrent = known !== null && userChanges(known, await listUsers(member)).length === 0;
      return isCurrent ? known : readUsers(member, null, reporter);
    });
    if (isFenceListed && users.users.length > 0) reporter.warn(UNVERIFIED_USERS);
    this.#pinned = new PinnedUsers(users, 'etcd', reporter);
    return users;
  }

  async #usersToImport(member: EtcdMember): Promise<PinnedUsers['proofFields']> {
    await this.#pinned?.compare(member);
    return this.#pinned?.proofFields ?? readUsers(member, this.#users, this.#move.reporter);
  }

  async #prove(member: EtcdMember): Promise<MigrationProof> {
    const { target, reporter } = this.#move;
    await this.#follower.compact(member);
    const [ours, theirs, leases, users, members] = await Promise.all([
      target.call(MigrationService.methods.hash, {}, HASH_TIMEOUT_MS),
      member.call(MaintenanceService.methods.hashKV, { revision: 0 }, HASH_TIMEOUT_MS),
      readLeases(member),
      this.#usersToImport(member),
      startedMembers(member),
    ]);
    if (!isDeepStrictEqual(members, this.#members.list)) await this.#members.survey(members);
    if (!(await hasFence(member, target)) || !(await refusesWrites(member))) {
      throw new CtlError(
        ExitCode.error,
        'the fence of etcd was lifted, or displaced by another alarm; see "etcdctl alarm list"',
      );
    }
    const [alarm] = await targetAlarms(target);
    if (alarm !== undefined) throw new CtlError(ExitCode.error, targetAlarmText(alarm));
    const { hash, hashRevision: revision } = ours;
    const here = describeHash(hash, revision, ours.compactRevision);
    const there = describeHash(theirs.hash, theirs.header?.revision ?? 0, theirs.compactRevision);
    if (here !== there) {
      const text = `the two sides differ: ${member.url} has ${there}, and this cluster has ${here}. Compare the members of etcd with "etcdctl endpoint hashkv --cluster". ${BEGIN_AGAIN}`;
      throw new CtlError(ExitCode.error, text);
    }
    for (let at = 0; at < leases.length; at += LEASES_A_STEP) {
      await target.step({ leases: { leases: leases.slice(at, at + LEASES_A_STEP) } });
    }
    const proof = { revision, hash, members, reach: await this.#members.reach(), ...users };
    await target.step({ proof });
    const tables = [
      counted(leases.length, 'lease'),
      counted(users.users.length, 'user'),
      counted(users.roles.length, 'role'),
    ];
    reporter.say(`Both sides have ${here}; took ${tables.join(', ')}`);
    return proof;
  }

  /** A cutover that fails does not leave etcd without writes. Returns the error to report. */
  async #giveBack(error: unknown): Promise<unknown> {
    const { source, target } = this.#move;
    const cause: unknown = target.signal.aborted ? target.signal.reason : error;
    // It is refused if another ctl has the migration: then the fence is left only to another cutover.
    await target.step({ phase: 'following' }).catch(() => target.refresh());
    if (isFenced(target.status?.phase) || target.status?.phase === 'open') return cause;
    const failure = await source.tryOnce((member) => liftFence(member, target));
    await this.#pinned?.areUnchangedIn(source);
    const state = failure === null ? 'etcd takes writes again' : 'etcd may still be fenced: run "ctl migrate abort"';
    return new CtlError(ExitCode.error, `${describeError(cause)}. ${state}`, { cause });
  }

  /** A cutover with --etcd-stopped takes over from the one that waits, which then shares its outcome. */
  async #isOpenedByAnother(): Promise<boolean> {
    const { target, io } = this.#move;
    while (target.signal.aborted && !io.interrupted.aborted) {
      await target.refresh();
      if (!target.isSuperseded || !target.isDriven || target.status?.phase !== 'proven') break;
      await sleep(POLL_MS);
    }
    return target.status?.phase === 'open';
  }

  #reportOpen(hadAuth: boolean): void {
    const { target, reporter } = this.#move;
    const pause = this.#fencedAtMs === null ? '' : `; writes paused for ${secondsSince(this.#fencedAtMs)}`;
    reporter.say(`This cluster is open at revision ${target.position.revision}${pause}`);
    if (!hadAuth) return;
    const isReplaced = target.status?.proof?.authEnabled === true;
    reporter.say(
      isReplaced
        ? "etcd's users and passwords have replaced those of this cluster"
        : 'etcd had no authentication, so this cluster keeps its own users, and clients must log in',
    );
  }
}

/** A compaction of revision 1 removes nothing, and cannot be seen. */
function describeHash(hash: number, revision: number, compactRevision: number): string {
  return `the hash ${hash} at revision ${revision}${compactRevision > 1 ? `, compacted at ${compactRevision}` : ''}`;
}
