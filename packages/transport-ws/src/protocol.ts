/**
 * The numbers of the wire protocol: versions, message kinds, stream kinds, refusal reasons, close codes, limits. Peers
 * of other versions rely on them: add numbers, and never change one.
 */
import type { Lane } from '@understudy/raft-node';

/** First byte of every handshake message. It stays 1: later versions append fields, which older versions skip. */
export const HANDSHAKE_FORMAT = 1;

/**
 * The protocol versions of this build. Peers use the highest version that both support. Members with version 6 take part
 * in clusters up to version 5, and those with version 7 also in clusters of version 6.
 */
export const PROTOCOL_MIN = 6;
export const PROTOCOL_MAX: number = 7;

/** First byte after the handshake, second byte within it. */
export const MessageKind = {
  hello: 0x01,
  accept: 0x02,
  confirm: 0x03,
  refuse: 0x04,
  challenge: 0x05,
  frames: 0x10,
  snapshotHeader: 0x20,
  snapshotChunk: 0x21,
  snapshotEnd: 0x22,
  snapshotCredit: 0x23,
  snapshotDone: 0x24,
} as const;

/** The use of one WebSocket connection: a lane, or one snapshot. */
export type StreamKind = Lane | 'snapshot';

/** The index in this list is the number on the wire. */
export const STREAM_KINDS: readonly StreamKind[] = ['control', 'bulk', 'snapshot'];

/** Why a handshake was refused. */
export type RefusalReason =
  /** The dialler belongs to another cluster. */
  | 'wrong-cluster'
  /** The answering member is not the one that was dialled. */
  | 'wrong-member'
  /** The member is not in the configuration of the refusing side, which may be behind. */
  | 'unknown-member'
  /** The member was removed, by the configuration at the given index. Final: ids are never reused. */
  | 'removed'
  /** The member id is known with another data directory. */
  | 'wiped'
  /** The two sides have no protocol version in common. */
  | 'protocol-range'
  /** A limit is reached; the caller may try later. */
  | 'busy'
  /**
   * Both sides dialled at once and the other stream wins, or it is not known yet which process is alive. Never passed
   * to `onRefused`.
   */
  | 'duplicate'
  /** Another running process has a stream under this member id on the same data directory: one directory is a copy. */
  | 'directory-in-use'
  /** Other members have seen a newer state of this data directory: an older copy was restored. */
  | 'rolled-back';

/** The index in this list is the number on the wire; 0 means no reason. */
export const REFUSAL_REASONS: readonly (RefusalReason | null)[] = [
  null,
  'wrong-cluster',
  'wrong-member',
  'unknown-member',
  'removed',
  'wiped',
  'protocol-range',
  'busy',
  'duplicate',
  'directory-in-use',
  'rolled-back',
];

/** WebSocket close codes: 1000 and 1001 as in RFC 6455, the others in its private range. */
export const CloseCode = {
  done: 1000,
  stopping: 1001,
  notAPeer: 4001,
  replaced: 4002,
  refused: 4003,
  protocolError: 4004,
  handshakeTimeout: 4005,
  snapshotAborted: 4006,
  wrongSecret: 4007,
} as const;
export type CloseCode = (typeof CloseCode)[keyof typeof CloseCode];

/** The largest frame of protocol 1, and the largest snapshot header. Larger entries cannot be sent. */
export const MAX_FRAME_BYTES = 32 * 1024 * 1024;

/** Handshake messages are small; more bytes before the end of the handshake are an attack or a mistake. */
export const MAX_HANDSHAKE_BYTES = 4096;

/** The longest directory id, in bytes of UTF-8. */
export const MAX_DIRECTORY_ID_BYTES = 64;

/** The largest snapshot chunk that a receiver accepts. */
export const MAX_SNAPSHOT_CHUNK_BYTES = 4 * 1024 * 1024;
