/**
 * What the commands that are committed, but not applied here, may do to leases and permissions. Other members may have
 * acknowledged them while this one waits for its disk. A renewal that none of them affects can be decided from the
 * applied state. Outcomes are not predicted: a command that will be refused counts too.
 */
import type { TxnRequest } from '@understudy/protocol';
import type { RaftNode } from '@understudy/raft-node';
import { commands, decodeEntry } from '@understudy/state-machine';

interface LeaseEffect {
  readonly index: number;
  readonly kind: 'grant' | 'revoke' | 'attach';
  /** Who attaches a key. */
  readonly user?: string;
}

type Node = Pick<RaftNode, 'appliedIndex' | 'scanUnapplied'>;

export class UnappliedCommands {
  readonly #node: Node;
  /** As of the last refresh; all effects have a higher index. */
  #appliedIndex = 0;
  /** Committed entries never change, so each is read once. */
  #scannedIndex = 0;
  /** The last change of users, roles or the migration. */
  #accessIndex = 0;
  /** The last step of a migration, which may add or remove any lease. */
  #migrationIndex = 0;
  readonly #effects = new Map<bigint, LeaseEffect[]>();

  constructor(node: Node) {
    this.#node = node;
  }

  /** Call it before the queries, with no wait in between. False if some commands could not be read. */
  refresh(): boolean {
    this.#dropApplied();
    return this.#node.scanUnapplied(this.#scannedIndex, this.#record);
  }

  get mayChangeAccess(): boolean {
    return this.#accessIndex > this.#appliedIndex;
  }

  may(kind: 'grant' | 'revoke', lease: bigint): boolean {
    if (this.#migrationIndex > this.#appliedIndex) return true;
    return this.#effects.get(lease)?.some((effect) => effect.kind === kind) === true;
  }

  /** A renewal needs write permission for all keys of the lease. A user has that for the keys that it attaches itself. */
  mayForbidRenewal(lease: bigint, user: string | undefined): boolean {
    if (this.mayChangeAccess) return true;
    return this.#effects.get(lease)?.some((effect) => effect.kind === 'attach' && effect.user !== user) === true;
  }

  #dropApplied(): void {
    const { appliedIndex } = this.#node;
    if (appliedIndex === this.#appliedIndex) return;
    this.#appliedIndex = appliedIndex;
    for (const [lease, effects] of this.#effects) {
      const unapplied = effects.filter(({ index }) => index > appliedIndex);
      if (unapplied.length === 0) this.#effects.delete(lease);
      else this.#effects.set(lease, unapplied);
    }
  }

  readonly #record = (data: Uint8Array, index: number): void => {
    const { command, caller, request } = decodeEntry(data);
    // Entries have a caller only while authentication is enabled.
    const attach: LeaseEffect | null = caller && { index, kind: 'attach', user: caller.user };
    switch (command.kind) {
      case commands.put.kind:
        if (attach !== null) this.#add(commands.put.codec.decode(request).lease, attach);
        break;
      case commands.txn.kind:
        if (attach !== null) this.#addPuts(commands.txn.codec.decode(request), attach);
        break;
      case commands.leaseGrant.kind:
        this.#add(commands.leaseGrant.codec.decode(request).id, { index, kind: 'grant' });
        break;
      case commands.leaseRevoke.kind:
        this.#add(commands.leaseRevoke.codec.decode(request).id, { index, kind: 'revoke' });
        break;
      case commands.expireLease.kind:
        this.#add(commands.expireLease.codec.decode(request).lease, { index, kind: 'revoke' });
        break;
      case commands.migrate.kind:
        this.#migrationIndex = index;
        this.#accessIndex = index;
        break;
      case commands.awaitMigration.kind:
      case commands.changeAuth.kind:
        this.#accessIndex = index;
    }
    this.#scannedIndex = index;
  };

  #addPuts({ success, failure }: TxnRequest, effect: LeaseEffect): void {
    for (const branch of [success, failure]) {
      for (const { requestPut, requestTxn } of branch) {
        if (requestPut !== undefined) this.#add(requestPut.lease, effect);
        if (requestTxn !== undefined) this.#addPuts(requestTxn, effect);
      }
    }
  }

  #add(lease: bigint, effect: LeaseEffect): void {
    if (lease === 0n) return;
    const effects = this.#effects.get(lease);
    if (effects === undefined) this.#effects.set(lease, [effect]);
    else effects.push(effect);
  }
}
