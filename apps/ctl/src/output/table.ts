// Tables: members and endpoints only, as in etcdctl; the rest is not a table.
import { PAGE_COLUMNS } from './columns.js';
import { partialPrinter } from './partial-printer.js';
import type { Printer, WriteLine } from './printer.js';
import { printReportTables } from './report.js';
import {
  HEALTH_TITLES,
  healthRow,
  MEMBER_TITLES,
  memberRow,
  SNAPSHOT_TITLES,
  snapshotRow,
  statusTable,
} from './rows.js';
import { textTable } from './text-table.js';

/** @param columns of the terminal. Without one, the tables that etcdctl has too are as wide as there: scripts cut them. */
export function tablePrinter(line: WriteLine, columns?: number): Printer {
  const table = (titles: readonly string[], rows: readonly (readonly string[])[]): void => {
    for (const row of textTable(titles, rows, columns)) line(row);
  };
  return partialPrinter('table', {
    report: (report) => printReportTables(report, line, columns ?? PAGE_COLUMNS),
    snapshotStatus: (status) => table(SNAPSHOT_TITLES, [snapshotRow(status)]),
    compaction: (revision) => line(`compacted revision ${revision}`),
    memberList: (answer) => table(MEMBER_TITLES, answer.members.map(memberRow)),
    endpointStatus: (list) => {
      const { titles, rows } = statusTable(list);
      table(titles, rows);
    },
    endpointHealth: (list) => table(HEALTH_TITLES, list.map(healthRow)),
    endpointHash: (list) =>
      table(
        ['ENDPOINT', 'HASH'],
        list.map(({ endpoint, hash }) => [endpoint, String(hash.hash)]),
      ),
  });
}
