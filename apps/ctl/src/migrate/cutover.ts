// ctl migrate cutover: fences etcd, takes what is left, proves both sides equal, and opens the target once etcd has
// stopped. The target keeps the phase and the proof, so the command can be run again after any interruption.
import { AuthService, MaintenanceService, Member, MigrationService } from '@understudy/protocol';
import { badArgs, CtlError, describeError, ExitCode } from '../exit-code.js';
import { counted } from '../snapshots/summary.js';
import type { EtcdMember } from './etcd-member.js';
import { authVersionOf, type EtcdUsers, readLeases, readUsers } from './etcd-tables.js';
import { hasFence, setFence } from './fence.js';
import { Follower } from './follower.js';
import { isFenced, type Move, noMove } from './move.js';
import { OldMembers } from './old-members.js';
import { secondsSince } from './reporter.js';
import { listMembers } from './source.js';

const MAX_CATCH_UP_MS = 120_000;
const HASH_TIMEOUT_MS = 600_000;
const LEASES_A_STEP = 2000;

export class Cutover {
  readonly #move: Move;
  /** Names of members of etcd that count as stopped if they are silent. */
  readonly #assumedStopped: readonly string[];
  #users: EtcdUsers | null = null;
  /** Null if an earlier run has raised the fence. */
  #fencedAtMs: number | null = null;

  constructor(move: Move, assumedStopped: readonly string[]) {
    this.#move = move;
    this.#assumedStopped = assumedStopped;
  }

  async run(): Promise<void> {
    const { source, target, reporter, endpoints } = this.#move;
    const { status } = target;
    if (status === undefined) throw noMove();
    if (status.phase === 'open') return reporter.say(`This cluster is open: it has ${status.summary}`);
    if (status.phase === 'copying' || status.phase === 'aborted') {
      throw new CtlError(ExitCode.error, `"ctl migrate" must be in sync first; ${status.summary}`);
    }
    if (status.proof === undefined) {
      await source.check(
        isFenced(status.phase) ? '; verification needs etcd: start it, and run this command again' : '',
      );
      await source.use((member) => hasFence(member, target));
    }
    this.#checkNames(status.proof?.members ?? (await source.use(listMembers)));
    await target.claim('cutover', source, endpoints);
    await this.#awaitStop();
    await this.#open();
  }

  #checkNames(members: readonly Member[]): void {
    const names = members.map(({ name }) => name);
    const unknown = this.#assumedStopped.find((name) => !names.includes(name));
    if (unknown !== undefined)
      throw badArgs(`--assume-stopped: etcd has no member ${unknown}; it has ${names.join(', ')}`);
  }

  async #awaitStop(): Promise<void> {
    const { target, reporter } = this.#move;
    for (let proof = target.status?.proof; ; proof = undefined) {
      const isOfEarlierRun = proof !== undefined;
      while (proof === undefined) {
        await this.#fenceAndProve();
        proof = target.status?.proof;
      }
      const change = await new OldMembers(this.#move, proof).awaitStop(this.#assumedStopped, isOfEarlierRun);
      if (change === null) return;
      reporter.say(`Leave etcd running: ${change}, so verification restarts`);
    }
  }

  async #fenceAndProve(): Promise<void> {
    const { source, target, reporter } = this.#move;
    const follower = new Follower(this.#move);
    if (!isFenced(target.status?.phase)) await this.#prepare(follower);
    await target.step({ phase: 'fenced' });
    try {
      if (!(await source.use((member) => hasFence(member, target)))) this.#fencedAtMs = performance.now();
      await source.use((member) => setFence(member, target, 'raised'));
      const revision = await source.use((member) => member.revision());
      reporter.say(`Fenced etcd at revision ${revision}: it takes no writes`);
      await follower.reach(revision);
      await source.use((member) => this.#prove(member, follower));
    } catch (error) {
      throw this.#move.io.interrupted.aborted ? error : await this.#giveBack(error);
    }
  }

  /** Whatever can be done before the fence makes the pause shorter. */
  async #prepare(follower: Follower): Promise<void> {
    const { source, reporter } = this.#move;
    await follower.reach(source.revision);
    await source.use(async (member) => {
      // Users may change until the fence and after it. If etcd does not tell, they are read as late as possible.
      if ((await authVersionOf(member)) !== null) this.#users = await readUsers(member, null, reporter);
    });
    if (await follower.catchUp(MAX_CATCH_UP_MS)) return;
    const text =
      'this cluster does not catch up with the writes to etcd; etcd is not fenced. Try again with fewer writes';
    throw new CtlError(ExitCode.error, text);
  }

  async #prove(member: EtcdMember, follower: Follower): Promise<void> {
    const { target, reporter } = this.#move;
    if (!(await hasFence(member, target)))
      throw new CtlError(ExitCode.error, 'somebody has disarmed the alarm of etcd');
    await follower.compact(member);
    const [ours, theirs, leases, users, members] = await Promise.all([
      target.call(MigrationService.methods.hash, {}, HASH_TIMEOUT_MS),
      member.call(MaintenanceService.methods.hashKV, { revision: 0 }, HASH_TIMEOUT_MS),
      readLeases(member),
      readUsers(member, this.#users, reporter),
      listMembers(member),
    ]);
    const { hash, hashRevision: revision } = ours;
    const here = describeHash(hash, revision, ours.compactRevision);
    const there = describeHash(theirs.hash, theirs.header?.revision ?? 0, theirs.compactRevision);
    if (here !== there) {
      const text = `the two sides differ: ${member.url} has ${there}, and this cluster has ${here}. Compare the members of etcd with "etcdctl endpoint hashkv --cluster", and begin again with empty data directories here`;
      throw new CtlError(ExitCode.error, text);
    }
    for (let at = 0; at < leases.length; at += LEASES_A_STEP) {
      await target.step({ leases: { leases: leases.slice(at, at + LEASES_A_STEP) } });
    }
    // A member without a name has never run.
    const started = members
      .filter(({ name }) => name !== '')
      .map(({ name, clientUrls }) => Member.create({ name, clientUrls }));
    await target.step({ proof: { revision, hash, members: started, ...users } });
    const tables = [
      counted(leases.length, 'lease'),
      counted(users.users.length, 'user'),
      counted(users.roles.length, 'role'),
    ];
    reporter.say(`Both sides have ${here}; took ${tables.join(', ')}`);
  }

  /** A cutover that fails does not leave etcd without writes. Returns the error to report. */
  async #giveBack(error: unknown): Promise<unknown> {
    const { source, target } = this.#move;
    const cause: unknown = target.signal.aborted ? target.signal.reason : error;
    // It is refused if another ctl has the move: then the fence is left only to another cutover.
    await target.step({ phase: 'following' }).catch(() => target.refresh());
    if (isFenced(target.status?.phase) || target.status?.phase === 'open') return cause;
    const isLifted = await source.tryOnce((member) => setFence(member, target, 'lifted'));
    const state = isLifted ? 'etcd takes writes again' : 'etcd may still be fenced: run "ctl migrate abort"';
    return new CtlError(ExitCode.error, `${describeError(cause)}. ${state}`, { cause });
  }

  async #open(): Promise<void> {
    const { target, reporter } = this.#move;
    const { enabled } = await target.call(AuthService.methods.authStatus, {});
    await target.step({ phase: 'open' });
    const pause = this.#fencedAtMs === null ? '' : `; writes paused for ${secondsSince(this.#fencedAtMs)}`;
    reporter.say(`This cluster is open at revision ${target.position.revision}${pause}`);
    if (!enabled) return;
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
