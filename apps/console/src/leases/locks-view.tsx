/** Locks and elections: who holds each, and who waits, in order. */
import type { KeyValue } from '@understudy/client';
import { useState } from 'preact/hooks';
import { escapeBytes } from '../keys/byte-escapes.js';
import { leaseName } from '../keys/lease-name.js';
import { PREFIX_HINT, PrefixSearch } from '../keys/prefix-search.js';
import { go, href, route } from '../session/route.js';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { count, plural } from '../ui/format.js';
import { Badge, Card, Page } from '../ui/layout.js';
import { Empty, Loaded, Notice } from '../ui/states.js';
import { Table } from '../ui/table.js';
import { useLoad } from '../ui/use-load.js';
import { findLocks, type Lock } from './find-locks.js';
import { Revoke } from './revoke.js';

const REFRESH_MS = 2000;
const MAX_ROWS = 20;
const MAX_VALUE_BYTES = 100;

export function LocksView() {
  const prefix = route.value.params.get('prefix') ?? '';
  const load = useLoad((signal) => findLocks(client(), prefix, signal), [prefix], REFRESH_MS);
  const [revoking, setRevoking] = useState<KeyValue | null>(null);
  return (
    <Page title="Locks" lead="Locks and elections, each with its holder and its waiters in order.">
      <PrefixSearch of="locks" prefix={prefix} onSearch={(typed) => go('locks', { prefix: typed })} />
      <Loaded load={load}>
        {({ locks, isPartial }) => (
          <>
            {isPartial && (
              <Notice tone="warn" title="There may be more locks">
                There are too many to look at all. Type the beginning of a name.
              </Notice>
            )}
            {locks.map((lock) => (
              <Queue key={lock.name} lock={lock} onRelease={setRevoking} />
            ))}
            {locks.length === 0 && !isPartial && (
              <Card>
                {prefix === '' ? (
                  <Empty icon="lock" title="No lock is held">
                    Try one with <code>ctl lock my-job</code>.
                  </Empty>
                ) : (
                  <Empty icon="search" title="No lock has this prefix">
                    {PREFIX_HINT}
                  </Empty>
                )}
              </Card>
            )}
          </>
        )}
      </Loaded>
      {revoking !== null && (
        <Revoke id={revoking.lease} lockKey={revoking.key} onRevoked={load.reload} onClose={() => setRevoking(null)} />
      )}
    </Page>
  );
}

function Queue({
  lock: { name, queue, blocker },
  onRelease,
}: {
  readonly lock: Lock;
  readonly onRelease: (holder: KeyValue) => void;
}) {
  const holder = blocker === undefined ? queue[0] : undefined;
  const waiters = queue.filter((kv) => kv !== holder);
  const place = (kv: KeyValue) =>
    kv === holder ? <Badge tone="good">holds</Badge> : <Badge>waits, {waiters.indexOf(kv) + 1}</Badge>;
  const owner = ({ lease, value }: KeyValue) => (
    <div class="lease">
      <a class="mono" href={href('leases', { id: leaseName(lease) })}>
        {leaseName(lease)}
      </a>
      {value.length > 0 && <span class="mono muted">{escapeBytes(value.subarray(0, MAX_VALUE_BYTES))}</span>}
    </div>
  );
  const actions = (
    <>
      <span class="muted">{plural(waiters.length, 'waiter')}</span>
      {holder && (
        <Button small onClick={() => onRelease(holder)}>
          Release
        </Button>
      )}
    </>
  );
  return (
    <Card flush title={<span class="mono">{name || '/'}</span>} actions={actions}>
      <Table
        label={`Queue of ${name}`}
        rows={queue.slice(0, MAX_ROWS)}
        rowKey={({ lease }) => leaseName(lease)}
        columns={[
          { title: 'Place', cell: place },
          { title: 'Lease and value', cell: owner },
          { title: 'Fencing token', numeric: true, cell: ({ createRevision }) => createRevision },
        ]}
      />
      {blocker && (
        <p class="muted key-foot">
          Blocked by an older key under this name:{' '}
          <a class="mono" href={href('keys', { key: escapeBytes(blocker.key) })}>
            {escapeBytes(blocker.key)}
          </a>
        </p>
      )}
      {queue.length > MAX_ROWS && <p class="muted key-foot">And {count(queue.length - MAX_ROWS)} more.</p>}
    </Card>
  );
}
