/** The steps of a migration from etcd that change keys, leases and users, or its phase. */
import type { MigratedHistory, MigratedLeases, MigrationProof } from '@understudy/protocol';
import type { MigrationRecord } from '../records/migration-record.js';
import type { AppliedState } from './command.js';

/** What a step has changed of the record. With a `fault` it is refused, but may have got some way. */
export type Progress = Partial<MigrationRecord> & { readonly fault?: string };

const ROOT = 'root';
const MAX_REVISION = Number.MAX_SAFE_INTEGER - 1;

/** Each change must be the next one, unless etcd has compacted what lies between. */
export function addHistory(history: MigratedHistory, record: MigrationRecord, { mvcc }: AppliedState): Progress {
  if (record.phase === 'proven' || record.phase === 'aborted') return { fault: `the migration is ${record.phase}` };
  const { wholeRevision, compactRevision } = history;
  let { revision, nextSub } = record;
  const refuse = (fault: string): Progress => ({ revision, nextSub, fault });
  /** Whether the revisions up to `last` need no more changes than they have. */
  const isWhole = (last: number): boolean => last <= Math.max(compactRevision, revision + Math.sign(nextSub));
  for (const change of history.changes) {
    const { modRevision, sub } = change;
    const hasCompacted = modRevision <= compactRevision;
    const lowestSub = modRevision === revision + 1 ? nextSub : 0;
    const isAfter = modRevision > revision && sub >= lowestSub;
    const isNext = isAfter && (hasCompacted || (sub === lowestSub && isWhole(modRevision - 1)));
    const fault = isNext ? mvcc.copy.add(change, hasCompacted) : `does not follow revision ${mvcc.revision}`;
    if (fault !== null) return refuse(`change ${sub} of revision ${modRevision} ${fault}`);
    [revision, nextSub] = [modRevision - 1, sub + 1];
  }
  if (wholeRevision > revision) {
    if (!isWhole(wholeRevision) || wholeRevision > MAX_REVISION) return refuse(`revision ${wholeRevision} is missing`);
    mvcc.copy.raiseRevision(wholeRevision);
    [revision, nextSub] = [wholeRevision, 0];
  }
  // It is refused, and changes nothing, if that revision is compacted already.
  if (compactRevision > 0 && compactRevision <= revision) mvcc.compact(compactRevision);
  return { revision, nextSub, bumpRevision: Math.max(history.bumpRevision, record.bumpRevision) };
}

export function addLeases({ leases }: MigratedLeases, { phase }: MigrationRecord, { mvcc }: AppliedState): Progress {
  if (phase !== 'fenced') return { fault: `the migration is ${phase}, and takes no leases` };
  const wrong = leases.find(({ id, ttl }) => !mvcc.copy.setLease(id, ttl));
  return wrong === undefined ? {} : { fault: `lease ${wrong.id} cannot have a TTL of ${wrong.ttl} seconds` };
}

export function prove(given: MigrationProof, record: MigrationRecord, { ladder }: AppliedState): Progress {
  if (record.phase !== 'fenced') return { fault: `the migration is ${record.phase}, and takes no proof` };
  const users = given.usesPinnedUsers === true ? ladder.migration.pinnedUsers : {};
  if (users === null) return { fault: 'the proof refers to pinned users, and there are none' };
  const proof = { ...given, ...users };
  if (proof.revision !== record.revision || record.nextSub > 0) {
    return { fault: `the proof is of revision ${proof.revision}, and this cluster has ${record.revision}` };
  }
  const hasRoot = proof.users.some(({ name, roles }) => textOf(name) === ROOT && roles.includes(ROOT));
  if (proof.authEnabled && !hasRoot)
    return { fault: 'authentication is enabled, and there is no user root with that role' };
  ladder.migration.setProof(proof);
  return { phase: 'proven' };
}

export function enterPhase(phase: string, record: MigrationRecord, state: AppliedState): Progress {
  const isCutover = record.intent === 'cutover';
  if (phase === 'following' && record.phase !== 'aborted') return { phase };
  if (phase === 'fenced' && isCutover) {
    state.mvcc.copy.forgetLeases();
    return { phase };
  }
  const { proof } = state.ladder.migration;
  if (phase !== 'open' || !isCutover || proof === null) return { fault: `the migration is ${record.phase}` };
  open(proof, state);
  return { phase, driver: '' };
}

function open(proof: MigrationProof, { mvcc, ladder }: AppliedState): void {
  const { authEnabled, authRevision } = proof;
  mvcc.copy.dropPlaceholders();
  ladder.migration.setProof({ ...proof, users: [], roles: [] });
  // A migration never switches authentication off.
  if (mvcc.auth.enabled && !authEnabled) return;
  const users = proof.users.map(({ name, password, roles, options }) => {
    return { name: textOf(name), passwordHash: textOf(password), noPassword: options?.noPassword === true, roles };
  });
  const roles = proof.roles.map(({ name, keyPermission }) => ({ name: textOf(name), permissions: keyPermission }));
  mvcc.auth.replace({ authEnabled, authRevision, users, roles });
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}
