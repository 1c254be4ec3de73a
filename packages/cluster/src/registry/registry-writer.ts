/**
 * Writes the reports of standbys to the registry: many together, so that a thousand machines need a few entries of the
 * log.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { LocalMember } from '../member/local-member.js';
import type { TableCommandName, TableRequest } from '../tables/table-commands.js';
import type { StandbyAdmission } from './standby-admission.js';
import { gatherMs } from './standby-batches.js';
import type { StandbyStream } from './standby-stream.js';

/** Reports that arrive within this time, or a longer one if the registry is large, are written together. */
const BATCH_MS = 100;
const REPORTS_PER_ENTRY = 256;

export class RegistryWriter {
  /** The streams whose reports are not in the registry yet. */
  readonly unwritten = new Set<StandbyStream>();
  readonly #member: LocalMember;
  readonly #admission: StandbyAdmission;
  readonly #onTried: (streams: readonly StandbyStream[]) => void;
  #isWriting = false;

  /** `onTried` is called after each write, also if it has failed. */
  constructor(member: LocalMember, admission: StandbyAdmission, onTried: (streams: readonly StandbyStream[]) => void) {
    this.#member = member;
    this.#admission = admission;
    this.#onTried = onTried;
  }

  add(stream: StandbyStream): void {
    this.unwritten.add(stream);
    if (!this.#isWriting) void this.#writeAll();
  }

  /** Rejects if the command was not applied, or if the registry refused it. */
  async propose<Name extends TableCommandName>(name: Name, request: TableRequest<Name>): Promise<void> {
    const outcome = await this.#member.changeTable(name, request);
    if (!outcome.ok) throw new Error(`the standby registry refused it: ${outcome.reason}`);
  }

  async #writeAll(): Promise<void> {
    const { state, logger } = this.#member;
    this.#isWriting = true;
    while (this.unwritten.size > 0) {
      await delay(Math.max(BATCH_MS, gatherMs(state.standbys.size)));
      const streams = [...this.unwritten];
      await this.#write(streams).catch((err) =>
        logger.warn({ err, standbys: streams.length }, 'could not register standbys'),
      );
      for (const stream of streams) this.unwritten.delete(stream);
      this.#onTried(streams);
    }
    this.#isWriting = false;
  }

  async #write(streams: readonly StandbyStream[]): Promise<void> {
    const { node, config } = this.#member;
    if (streams.length === 0) return;
    // A new leader may not have applied the entry that enabled authentication.
    await node.readBarrier({ timeoutMs: config.electionTimeoutMs });
    const entries: Promise<void>[] = [];
    for (let at = 0; at < streams.length && node.isLeader; at += REPORTS_PER_ENTRY) {
      entries.push(this.#writeEntry(streams.slice(at, at + REPORTS_PER_ENTRY)));
    }
    await Promise.all(entries);
  }

  /** The reports are validated again in the turn that proposes them. */
  async #writeEntry(streams: readonly StandbyStream[]): Promise<void> {
    const admitted = streams.flatMap(({ report, evidence }) => {
      const admission = report === null ? null : this.#admission.validate(report, evidence);
      return admission?.kind === 'standby' ? [{ record: admission.record, evidence }] : [];
    });
    if (admitted.length === 0) return;
    await this.propose('registerStandbys', { standbys: admitted.map(({ record }) => record) });
    for (const { record } of admitted) this.#admission.trust.registered(record);
    const [first, ...others] = admitted.filter(({ record }) => record.untrusted === true && !record.standbyOnly);
    if (first === undefined) return;
    const { record, evidence } = first;
    this.#member.logger.warn(
      { standby: record.name, peerUrls: record.peerUrls, others: others.length },
      `a standby has registered, and is not activated: ${this.#admission.trust.explain(record, evidence)}`,
    );
  }
}
