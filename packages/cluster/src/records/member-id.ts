/**
 * Ids of the initial members. Every member computes the same ids from the same configuration: 52 bits of SHA-256, never
 * 0. Members that are added later get random ids from the leader.
 */
import { createHash, randomBytes } from 'node:crypto';

/** An id from 1 to 2^52 - 1, so that the next few numbers are safe integers too. */
function idFrom(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const id = (view.getUint32(0) & 0xf_ffff) * 2 ** 32 + view.getUint32(4);
  return id === 0 ? 1 : id;
}

export function bootstrapMemberId(peerUrls: readonly string[], clusterToken: string): number {
  const hash = createHash('sha256');
  for (const url of [...peerUrls].sort()) hash.update(url).update('\0');
  return idFrom(hash.update(clusterToken).digest());
}

export function bootstrapClusterId(memberIds: readonly number[], clusterToken: string): number {
  const hash = createHash('sha256').update('cluster\0').update(clusterToken);
  for (const id of [...memberIds].sort((a, b) => a - b)) hash.update(`\0${id}`);
  return idFrom(hash.digest());
}

export function randomId(): number {
  return idFrom(randomBytes(8));
}

/** The text form of ids: 16 hexadecimal digits. */
export function formatId(id: number): string {
  return id.toString(16).padStart(16, '0');
}

/** The inverse of `formatId`. It does not validate the text: see `isId`. */
export function parseId(text: string): number {
  return Number.parseInt(text, 16);
}

/** Whether a value from another machine is the text form of an id. */
export function isId(value: unknown): boolean {
  if (typeof value !== 'string' || !/^[0-9a-f]{16}$/.test(value)) return false;
  const id = parseId(value);
  return id > 0 && Number.isSafeInteger(id);
}

/** The id of a cluster that this member has started alone. Its registration is random. */
export function loneClusterId({ id, registration }: { readonly id: number; readonly registration: string }): number {
  return bootstrapClusterId([id], `alone ${registration}`);
}
