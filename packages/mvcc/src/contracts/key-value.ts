/**
 * A version of a key, and a watch event, with the fields of etcd's protocol. The bytes are views into the state's own
 * memory: never write to them.
 */

export interface KeyValue {
  readonly key: Uint8Array;
  /** The revision that created the key, after its last deletion. */
  readonly createRevision: number;
  /** The revision of this version. createRevision <= modRevision */
  readonly modRevision: number;
  /** 1 at creation, incremented by each put. 0 in the event of a deletion. */
  readonly version: number;
  readonly value: Uint8Array;
  /** 0n if the key has no lease. */
  readonly lease: bigint;
}

/** The heap for the objects of one version in a response, or of one event, beside their keys and values. */
export const RESULT_BYTES = 400;

/** The memory of versions that were read. */
export function bytesOfResults(kvs: readonly KeyValue[]): number {
  let bytes = 0;
  for (const { key, value } of kvs) bytes += RESULT_BYTES + key.length + value.length;
  return bytes;
}

export const EventType = { put: 0, delete: 1 } as const;
export type EventType = (typeof EventType)[keyof typeof EventType];

export interface Event {
  readonly type: EventType;
  /** For a deletion: only the key, and the revision of the deletion as `modRevision`. */
  readonly kv: KeyValue;
  /** The version before the event's revision, if the watch requested it and it is not compacted. */
  readonly prevKv: KeyValue | undefined;
}
