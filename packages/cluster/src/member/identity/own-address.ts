/**
 * Whether this member runs where it ran before. It has three sources: the configuration, the address file, and the
 * member's record in its cluster.
 */
import { EventEmitter } from 'node:events';
import type { Disk } from '@understudy/store';
import { type Addresses, writeAddresses } from '../../identity/address-file.js';
import { shareAddress } from '../../identity/identity.js';
import type { IdentityOptions } from '../local-machine.js';

export class OwnAddress extends EventEmitter<{ admitted: [] }> {
  readonly #disk: Disk;
  readonly #options: IdentityOptions;
  /** The file as this start has found it. */
  #stored: Addresses;
  /** The URLs in the member's record at the start; empty if they are unknown. */
  #listed: readonly string[] = [];
  /** The URLs that lead to this process. */
  #here: readonly string[];
  #isAdmitted = false;

  constructor(disk: Disk, options: IdentityOptions, stored: Addresses) {
    super();
    this.#disk = disk;
    this.#options = options;
    this.#stored = stored;
    this.#here = options.peerUrls;
  }

  /** The directory has not been part of its cluster at this address. It dials no stored address until it is. */
  get isNew(): boolean {
    const expected = [...this.#stored.present, ...this.#listed];
    return !this.#isAdmitted && expected.length > 0 && !shareAddress(expected, this.#here);
  }

  /** Where the directory was last used. */
  get originUrls(): readonly string[] {
    return this.#stored.present.length > 0 ? this.#stored.present : this.#listed;
  }

  /** The other addresses at which the file or the record expects this member. */
  get lastUrls(): string[] {
    return this.#elsewhere([...this.#stored.present, ...this.#listed]);
  }

  /** The addresses that the directory has left. A record that an operator has changed in advance is not among them. */
  get formerUrls(): string[] {
    const hasMoved = !shareAddress(this.originUrls, this.#here);
    return this.#elsewhere([...(hasMoved ? this.#listed : []), ...this.originUrls, ...this.#stored.former]);
  }

  /** The former addresses at which another process may listen. A port that only began to use TLS is not among them. */
  get vacatedUrls(): string[] {
    return this.formerUrls.filter((url) => !shareAddress([url], this.#here));
  }

  get move(): { from: readonly string[]; to: readonly string[] } {
    return { from: this.originUrls, to: this.#options.peerUrls };
  }

  listedAs(urls: readonly string[]): void {
    if (urls.length > 0) this.#listed = urls;
  }

  answersAt(urls: readonly string[]): void {
    this.#here = [...new Set([...this.#here, ...urls])];
  }

  /** Called for a new log, to which the stored addresses do not apply. */
  forget(): void {
    this.#stored = { present: [], former: [] };
  }

  /** Records that the member belongs here. Only a move has to be recorded, so a full disk stops no other start. */
  async admit(): Promise<void> {
    const { dataDir, peerUrls } = this.#options;
    try {
      await writeAddresses(dataDir, { present: peerUrls, former: this.formerUrls }, this.#disk);
    } catch (error) {
      if (this.isNew) throw error;
    }
    this.#isAdmitted = true;
    this.emit('admitted');
  }

  #elsewhere(urls: readonly string[]): string[] {
    return [...new Set(urls)].filter((url) => !this.#here.includes(url));
  }
}
