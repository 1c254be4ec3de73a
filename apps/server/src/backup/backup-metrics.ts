/** The metrics of the backups. They are absent while the member has no status of them. */
import type { BackupStatus } from '@understudy/protocol';
import { type Row, Scraped } from '../telemetry/scraped.js';

export function backupMetrics(status: () => BackupStatus | null, failures: (() => number) | null): Scraped {
  const scraped = new Scraped();
  const gauge = (name: string, help: string, read: (status: BackupStatus) => number): void =>
    void scraped.gauges(name, help, [], (): Row[] => {
      const known = status();
      return known === null ? [] : [[{}, read(known)]];
    });
  gauge(
    'understudy_backup_age_seconds',
    'Time since the backups last had everything; since the start, if this member knows of no backup.',
    ({ ageMs }) => ageMs / 1000,
  );
  gauge(
    'understudy_backup_interval_seconds',
    'How often the changes are to be uploaded.',
    ({ intervalMs }) => intervalMs / 1000,
  );
  gauge('understudy_backup_failing', '1 while changes, full backups or their deletion fail.', ({ error }) =>
    Number(error !== ''),
  );
  if (failures !== null)
    scraped.counter('understudy_backup_failures_total', 'Failed attempts of this member.', failures);
  return scraped;
}
