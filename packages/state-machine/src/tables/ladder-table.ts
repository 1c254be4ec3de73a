/** The table of the ladder, with the rows that the server keeps in it: events, migration, memory limits, backups and restores. */
import {
  AutomationTable,
  LADDER_PREFIX,
  type LadderOutcome,
  ladderRow,
  ladderRowContent,
  type MemberTable,
} from '@understudy/cluster/internal/tables';
import type { RevisionRaise } from '@understudy/mvcc';
import type { StoreRecord, StoreWrite } from '@understudy/store';
import type { BackupsRow } from '../records/backups-row.js';
import type { MemoryLimit } from '../records/memory-limit.js';
import { EVENT_ROWS, EventRing } from './event-ring.js';
import { MigrationRows } from './migration-rows.js';

const ROWS = { memoryLimits: 16, backups: 24, pendingRaise: 25 } as const;

export class LadderTable extends AutomationTable {
  readonly events = new EventRing(LADDER_PREFIX);
  readonly migration = new MigrationRows();
  #memoryLimits: readonly MemoryLimit[] = [];
  #backups: BackupsRow = { ownerId: null, restoredFrom: null };
  #pendingRaise: RevisionRaise | null = null;
  /** Rows that differ from the database. */
  readonly #dirty = new Set<keyof typeof ROWS>();

  /** The limits of the members that have published one. Each change makes a new list. */
  get memoryLimits(): readonly MemoryLimit[] {
    return this.#memoryLimits;
  }

  setMemoryLimit(limit: MemoryLimit, members: MemberTable): LadderOutcome {
    if (members.get(limit.memberId) === undefined) return { ok: false, reason: 'unknown-member' };
    this.#memoryLimits = [...this.#memoryLimits.filter(({ memberId }) => memberId !== limit.memberId), limit];
    this.#dirty.add('memoryLimits');
    return { ok: true };
  }

  get backups(): BackupsRow {
    return this.#backups;
  }

  setBackups(row: BackupsRow): void {
    this.#backups = row;
    this.#dirty.add('backups');
  }

  /** Since version 6: what a restore has left to the first leader. Null once the revision is raised, or if it is kept. */
  get pendingRaise(): RevisionRaise | null {
    return this.#pendingRaise;
  }

  setPendingRaise(raise: RevisionRaise | null): void {
    this.#pendingRaise = raise;
    this.#dirty.add('pendingRaise');
  }

  override membersChanged(members: MemberTable): void {
    super.membersChanged(members);
    const limits = this.#memoryLimits.filter(({ memberId }) => members.get(memberId) !== undefined);
    if (limits.length === this.#memoryLimits.length) return;
    this.#memoryLimits = limits;
    this.#dirty.add('memoryLimits');
  }

  /** See `copyTables`. */
  copy(): LadderTable {
    const copy = new LadderTable();
    this.copyTo(copy);
    copy.#memoryLimits = this.#memoryLimits;
    copy.#backups = this.#backups;
    copy.#pendingRaise = this.#pendingRaise;
    return copy;
  }

  override takeWrites(): StoreWrite[] {
    const writes = [...this.#dirty].map((row) => ladderRow(ROWS[row], this[row]));
    this.#dirty.clear();
    return super.takeWrites().concat(writes, this.events.takeWrites(), this.migration.takeWrites(LADDER_PREFIX));
  }

  override load({ key, value }: StoreRecord): void {
    if (this.migration.load({ key, value })) return;
    if (key[1] === ROWS.backups) this.#backups = ladderRowContent(value) as BackupsRow;
    else if (key[1] === ROWS.memoryLimits) this.#memoryLimits = ladderRowContent(value) as MemoryLimit[];
    else if (key[1] === ROWS.pendingRaise) this.#pendingRaise = ladderRowContent(value) as RevisionRaise | null;
    else if (key[1] === EVENT_ROWS) this.events.load(key, ladderRowContent(value));
    else super.load({ key, value });
  }
}
