/**
 * A small file with a copy of the list of members. A start needs it if there is no state, which contains the list:
 * because it is damaged, or because the member has joined and has not received the first entries.
 */
import { join } from 'node:path';
import type { ConfState } from '@understudy/raft-core';
import { crc32c, type Disk, systemDisk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import type { MemberRecord } from '../records/member-record.js';

const FILE = 'known-members';
const VERSION = 1;

export interface KnownMember {
  readonly id: number;
  readonly peerUrls: readonly string[];
  readonly voter: boolean;
}

export interface KnownMembers {
  /** The member that wrote this; 0 if unknown. */
  readonly self: number;
  readonly members: readonly KnownMember[];
  /** The directory ids of the initial members, by member id. Kept after they were removed. */
  readonly founders?: Readonly<Record<string, string>>;
  /** The newest peer protocol in this member's own record. Absent until it has published one, and from 0.2.0. */
  readonly ownProtocol?: number | undefined;
  /** The initial members of a new cluster, until they are in the log. */
  readonly bootstrap?: readonly MemberRecord[];
}

export function knownMembers(self: number, records: readonly MemberRecord[], confState: ConfState): KnownMembers {
  const { voters, votersOutgoing } = confState;
  const members = records.map(({ id, peerUrls }) => ({
    id,
    peerUrls,
    voter: voters.includes(id) || votersOutgoing.includes(id),
  }));
  return { self, members };
}

/** Null if there is no file, or a damaged one. */
export async function readKnownMembers(directory: string, disk: Disk = systemDisk): Promise<KnownMembers | null> {
  const text = await readText(join(directory, FILE), disk);
  if (text === undefined) return null;
  try {
    const { version, checksum, known } = JSON.parse(text) as {
      version: number;
      checksum: number;
      known: KnownMembers;
    };
    return version === VERSION && checksum === checksumOf(known) ? known : null;
  } catch {
    return null;
  }
}

export async function writeKnownMembers(
  directory: string,
  known: KnownMembers,
  disk: Disk = systemDisk,
): Promise<void> {
  await writeDurably(directory, FILE, textOf(known), disk);
}

/** Writes the file when the members change; one write at a time. */
export class KnownMembersFile {
  readonly #directory: string;
  readonly #onError: (error: unknown) => void;
  readonly #disk: Disk;
  #written = '';
  #wanted = '';
  #writing: Promise<void> | null = null;
  #closed = false;

  constructor(directory: string, onError: (error: unknown) => void, disk: Disk = systemDisk) {
    this.#directory = directory;
    this.#onError = onError;
    this.#disk = disk;
  }

  keep(known: KnownMembers): void {
    // A state that is being rebuilt has no members yet.
    if (known.members.length === 0 || this.#closed) return;
    this.#wanted = textOf(known);
    if (this.#written !== this.#wanted) this.#writing ??= this.#write();
  }

  /** Resolves when the last change is written. After that, nothing is written in the directory. Never rejects. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.#writing;
  }

  async #write(): Promise<void> {
    try {
      while (this.#written !== this.#wanted) {
        const text = this.#wanted;
        await writeDurably(this.#directory, FILE, text, this.#disk);
        this.#written = text;
      }
    } catch (error) {
      this.#onError(error);
    } finally {
      this.#writing = null;
    }
  }
}

function textOf(known: KnownMembers): string {
  return JSON.stringify({ version: VERSION, checksum: checksumOf(known), known });
}

function checksumOf(known: KnownMembers): number {
  return crc32c(Buffer.from(JSON.stringify(known)));
}
