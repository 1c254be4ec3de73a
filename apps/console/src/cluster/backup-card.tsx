// How the continuous backups are going, and a backup on demand.
import { BackupService, type ClusterState } from '@understudy/protocol';
import { useState } from 'preact/hooks';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Confirm } from '../ui/dialog.js';
import { count, duration, time } from '../ui/format.js';
import { Badge, Card, Facts } from '../ui/layout.js';
import { Empty } from '../ui/states.js';
import { whyNoCommand } from './command-dialog.js';

const FULL_BACKUP_MS = 3_600_000;

export function BackupCard({ state: { backup: status, confirmed } }: { readonly state: ClusterState }) {
  const [asks, setAsks] = useState(false);
  if (!confirmed) {
    return (
      <Card title="Backups">
        <Empty icon="archive" title="Unknown">
          Only a leader knows how the backups are going. <code>ctl backup list</code> reads them without one.
        </Empty>
      </Card>
    );
  }
  if (status === undefined) {
    return (
      <Card title="Backups">
        <Empty icon="archive" title="No backups are made">
          Start the machines with <code>--backup-url</code>, and one of them uploads all changes to a folder or to S3.
        </Empty>
      </Card>
    );
  }
  const { url, memberName, revision, lastGoodMs, ageMs, lastFullMs, intervalMs, fullRunning, error } = status;
  const lastFull = lastFullMs === 0 ? 'none' : time(lastFullMs);
  const action = (
    <>
      {error !== '' && <Badge tone="bad">failing</Badge>}
      <Button small forbidden={whyNoCommand()} onClick={() => setAsks(true)}>
        Back up now
      </Button>
    </>
  );
  return (
    <Card title="Backups" actions={action}>
      <Facts
        items={[
          ['Last good backup', lastGoodMs === 0 ? 'none' : `${duration(Math.round(ageMs / 1000) * 1000)} ago`],
          ['Its revision', lastGoodMs !== 0 && count(revision)],
          ['Last full backup', fullRunning ? 'is running' : lastFull],
          ['Changes every', duration(intervalMs)],
          ['Backup writer', status.waiting ?? memberName],
          ['Stored at', url],
        ]}
      />
      {asks && (
        <Confirm
          title="Back up now"
          action="Upload a full backup"
          done="The backup is uploaded and checked."
          run={({ signal }) =>
            client().call(BackupService.methods.now, { changesOnly: false }, { timeoutMs: FULL_BACKUP_MS, signal })
          }
          onClose={() => setAsks(false)}
        >
          <p>All data is uploaded to {url} and read back. The cluster serves clients meanwhile.</p>
        </Confirm>
      )}
    </Card>
  );
}
