/** The replicated table of raised alarms. The types have etcd's numbers. */
import { type NamedKind, RecordKind } from '../records/records-sum.js';
import { NamedTable } from './named-table.js';

export const AlarmType = { none: 0, noSpace: 1, corrupt: 2 } as const;
export type AlarmType = (typeof AlarmType)[keyof typeof AlarmType];

export interface Alarm {
  readonly memberId: number;
  readonly type: AlarmType;
  /** Set if only a member has raised it, for lack of capacity. Absent if an operator has, or if that is unknown. */
  readonly origin?: 'member';
}

export class AlarmTable {
  private readonly rows = new NamedTable<Alarm>(RecordKind.alarm);
  readonly table: readonly [NamedKind, NamedTable<object>] = [RecordKind.alarm, this.rows];

  /** Alarms of one type, or of all. Ascending by type, then member. */
  list(type: number = AlarmType.none): Alarm[] {
    return this.rows.list().filter((alarm) => type === AlarmType.none || alarm.type === type);
  }

  active(type: AlarmType): boolean {
    if (this.rows.size === 0) return false;
    for (const alarm of this.rows.values()) if (type === AlarmType.none || alarm.type === type) return true;
    return false;
  }

  /** Null if the type is unknown. An alarm that is raised already keeps its origin only if this one is the same. */
  raise(memberId: number, type: number, origin?: Alarm['origin']): Alarm | null {
    if (type !== AlarmType.noSpace && type !== AlarmType.corrupt) return null;
    const alarm: Alarm = { memberId, type, ...(origin && { origin }) };
    const raised = this.rows.get(nameOf(alarm));
    if (raised !== undefined && (raised.origin === undefined || raised.origin === origin)) return raised;
    this.rows.set(nameOf(alarm), alarm);
    return alarm;
  }

  /** Null if it was not raised. */
  disarm(memberId: number, type: number): Alarm | null {
    const alarm = this.rows.get(nameOf({ memberId, type }));
    if (alarm === undefined) return null;
    this.rows.delete(nameOf(alarm));
    return alarm;
  }
}

function nameOf({ memberId, type }: { readonly memberId: number; readonly type: number }): string {
  return `${type}/${memberId.toString(16).padStart(14, '0')}`;
}
