/** Checks the log of a stopped member as its next start would, which takes the state into account. Changes nothing. */

import { partsOf } from '@understudy/cluster/internal/directory';
import { readAppliedEntry } from '@understudy/state-machine/internal';
import { systemDisk } from '@understudy/store';
import { type Damage, type InspectLogOptions, inspectLog, type LogReport } from '@understudy/wal-level';

export interface CheckedLog {
  /** `harmlessDamage` is what the next start repairs without loss. The other fields describe the log after that. */
  readonly report: LogReport & { readonly harmlessDamage?: Damage };
  /** For `WalLevel.open`. Undefined for an intact log, since the search reads all tables of the state. */
  readonly applied: InspectLogOptions['applied'];
}

/** `member` is the folder of log and state. Rejects like `inspectLog`. */
export async function checkLog(member: string): Promise<CheckedLog> {
  const { wal, state } = partsOf(member);
  const alone = await inspectLog(wal);
  if (alone.damage === null) return { report: alone, applied: undefined };
  const applied = await readAppliedEntry(systemDisk, state);
  const report = await inspectLog(wal, { applied });
  return { report: report.damage === null ? { ...report, harmlessDamage: alone.damage } : report, applied };
}
