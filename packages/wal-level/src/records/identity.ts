/**
 * The identity of a data directory, stored twice: in a file and in the store. If one copy is lost, it is repaired from
 * the other; if both are lost or they differ, the directory is refused. Pure: decides from what was read.
 */
import { NOT_A_NUMBER, readNumber, writeNumber } from './fields.js';
import { frameRecord, RecordKind, type RecordRead, unframeRecord } from './record.js';

/** The member whose log is in a directory. */
export interface DirectoryIdentity {
  /** The member's id, 1 to 2^53 - 1. */
  readonly memberId: number;
  /** The cluster's id, 1 to 2^53 - 1. */
  readonly clusterId: number;
  /** Random, chosen when the directory is made: 32 hex digits. */
  readonly directoryId: string;
  /** How often the directory was opened, this time included. */
  readonly bootCount: number;
  /** The log's original cluster id, if `newClusterId` has replaced it; otherwise 0. */
  readonly formerClusterId: number;
}

/** The ids that the owner of the log expects. */
export type MemberIdentity = Pick<DirectoryIdentity, 'memberId' | 'clusterId'>;

const DIRECTORY_ID_BYTES = 16;
const BODY_BYTES = 32 + DIRECTORY_ID_BYTES;

export function encodeIdentity(identity: DirectoryIdentity): Uint8Array {
  const body = new Uint8Array(BODY_BYTES);
  writeNumber(body, 0, identity.memberId);
  writeNumber(body, 8, identity.clusterId);
  writeNumber(body, 16, identity.bootCount);
  writeNumber(body, 24, identity.formerClusterId);
  body.set(Buffer.from(identity.directoryId, 'hex'), 32);
  return frameRecord(RecordKind.Identity, body);
}

export function decodeIdentity(bytes: Uint8Array): RecordRead<DirectoryIdentity> {
  const record = unframeRecord(RecordKind.Identity, bytes);
  if (!record.ok) return record;
  const body = record.value;
  if (body.length !== BODY_BYTES) return { ok: false, reason: 'length' };
  const [memberId, clusterId, bootCount] = [readNumber(body, 0), readNumber(body, 8), readNumber(body, 16)];
  const formerClusterId = readNumber(body, 24);
  if ([memberId, clusterId, bootCount, formerClusterId].includes(NOT_A_NUMBER)) return { ok: false, reason: 'field' };
  const directoryId = Buffer.from(body.subarray(32)).toString('hex');
  return { ok: true, value: { memberId, clusterId, directoryId, bootCount, formerClusterId } };
}

/** One copy; null if there is none. */
export type IdentityCopy = RecordRead<DirectoryIdentity> | null;

export interface IdentityEvidence {
  readonly file: IdentityCopy;
  readonly record: IdentityCopy;
  /** Whether the directory contains other parts of a log: then it is not new. */
  readonly inUse: boolean;
  /** Null if the owner accepts any identity. */
  readonly expected: MemberIdentity | null;
}

export type IdentityVerdict =
  | { readonly kind: 'new'; readonly member: MemberIdentity }
  /** `restored` names the lost copy, which must be written again. */
  | { readonly kind: 'known'; readonly identity: DirectoryIdentity; readonly restored: 'file' | 'record' | null }
  | { readonly kind: 'refused'; readonly code: IdentityRefusal; readonly detail: string };

export type IdentityRefusal =
  /** The directory is new, and no identity was given. */
  | 'identity-required'
  /** The directory belongs to another member or cluster than expected. */
  | 'identity-mismatch'
  /** The two copies have different owners: files of two directories were mixed. */
  | 'identity-conflict'
  /** Both copies are lost, but there is a log. */
  | 'identity-lost';

export function judgeIdentity(evidence: IdentityEvidence): IdentityVerdict {
  const file = evidence.file?.ok === true ? evidence.file.value : null;
  const record = evidence.record?.ok === true ? evidence.record.value : null;
  const found = newer(file, record);
  if (found === null) return judgeNameless(evidence);
  if (file !== null && record !== null && !sameOwner(file, record)) {
    return refuse('identity-conflict', `the file is of ${describe(file)}, the log of ${describe(record)}`);
  }
  const { expected } = evidence;
  if (expected !== null && (expected.memberId !== found.memberId || expected.clusterId !== found.clusterId)) {
    return refuse('identity-mismatch', `the directory is of ${describe(found)}, not of ${describe(expected)}`);
  }
  return { kind: 'known', identity: found, restored: file === null ? 'file' : record === null ? 'record' : null };
}

function judgeNameless(evidence: IdentityEvidence): IdentityVerdict {
  if (evidence.inUse) {
    const state = (copy: IdentityCopy): string => (copy === null ? 'is absent' : 'is unreadable');
    return refuse('identity-lost', `the file ${state(evidence.file)} and the record ${state(evidence.record)}`);
  }
  if (evidence.expected === null) return refuse('identity-required', 'the directory is new');
  return { kind: 'new', member: evidence.expected };
}

/** A crash between the two writes of a start leaves different boot counts; the higher one is valid. */
function newer(a: DirectoryIdentity | null, b: DirectoryIdentity | null): DirectoryIdentity | null {
  if (a === null || b === null) return a ?? b;
  return a.bootCount >= b.bootCount ? a : b;
}

function sameOwner(file: DirectoryIdentity, record: DirectoryIdentity): boolean {
  return file.memberId === record.memberId && file.directoryId === record.directoryId && sameCluster(file, record);
}

/**
 * A crash between the two writes of a change of cluster leaves one old copy. The record is written first, so each further
 * start that fails there leaves the file further behind. A record that is far behind is a log from before the change.
 */
function sameCluster(file: DirectoryIdentity, record: DirectoryIdentity): boolean {
  if (file.clusterId === record.clusterId) return true;
  if (record.bootCount > file.bootCount) return record.formerClusterId !== 0;
  return file.formerClusterId !== 0 && file.bootCount === record.bootCount + 1;
}

function refuse(code: IdentityRefusal, detail: string): IdentityVerdict {
  return { kind: 'refused', code, detail };
}

function describe(identity: MemberIdentity & { readonly directoryId?: string }): string {
  const hex = (id: number): string => id.toString(16).padStart(16, '0');
  const directory = identity.directoryId === undefined ? '' : `, directory ${identity.directoryId}`;
  return `member ${hex(identity.memberId)} of cluster ${hex(identity.clusterId)}${directory}`;
}
