/** The leases, with the time that each has left and the keys that end with it. */
import { useState } from 'preact/hooks';
import { escapeBytes } from '../keys/byte-escapes.js';
import { leaseIdOf, leaseName } from '../keys/lease-name.js';
import { href, route } from '../session/route.js';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { count, duration, plural } from '../ui/format.js';
import { Card, Page } from '../ui/layout.js';
import { Empty, Loaded } from '../ui/states.js';
import { Table } from '../ui/table.js';
import { useLoad } from '../ui/use-load.js';
import { Revoke } from './revoke.js';
import { type Lease, listLeases, MAX_SCANNED_KEYS, readLease } from './visible-leases.js';
import './leases.css';

const PAGE_ROWS = 25;
const REFRESH_MS = 2000;
/** The list of all ids may be long, so it is read less often than the times on one page. */
const LIST_REFRESH_MS = 6000;

export function LeasesView() {
  const only = leaseIdOf(route.value.params.get('id') ?? '');
  const load = useLoad(
    (signal) => (only === null ? listLeases(client(), signal) : Promise.resolve({ ids: [only], isPartial: false })),
    [only],
    LIST_REFRESH_MS,
  );
  const [revoking, setRevoking] = useState<bigint | null>(null);
  return (
    <Page
      title="Leases"
      lead="A lease expires unless its client renews it. Its keys are deleted then."
      actions={only !== null && <a href={href('leases')}>Show all leases</a>}
    >
      {load.value?.isPartial && (
        <p class="muted">
          Your roles may not list all leases. These are the leases of keys that you may read, among the first{' '}
          {count(MAX_SCANNED_KEYS)} of each range.
        </p>
      )}
      <Loaded load={load}>
        {({ ids }) => <LeasePage ids={ids} keysShown={only === null ? 3 : 200} onRevoke={setRevoking} />}
      </Loaded>
      {revoking !== null && <Revoke id={revoking} onRevoked={load.reload} onClose={() => setRevoking(null)} />}
    </Page>
  );
}

interface PageProps {
  readonly ids: readonly bigint[];
  readonly keysShown: number;
  readonly onRevoke: (id: bigint) => void;
}

function LeasePage({ ids, keysShown, onRevoke }: PageProps) {
  const [wanted, show] = useState(0);
  const start = wanted < ids.length ? wanted : 0;
  const page = ids.slice(start, start + PAGE_ROWS);
  const load = useLoad(
    (signal) => Promise.all(page.map((id) => readLease(client(), id, signal))),
    [page.join()],
    REFRESH_MS,
  );
  const revoke = ({ id }: Lease) => (
    <Button small icon="trash" label={`Revoke lease ${leaseName(id)}`} onClick={() => onRevoke(id)} />
  );
  return (
    <Card
      flush
      title={
        ids.length > PAGE_ROWS
          ? `${count(start + 1)} to ${count(start + page.length)} of ${plural(ids.length, 'lease')}`
          : undefined
      }
    >
      <Loaded load={load}>
        {(leases) => {
          const rows = leases.filter(({ ttl }) => ttl >= 0);
          if (rows.length === 0) {
            return (
              <Empty icon="clock" title="No leases here">
                Clients take leases for locks, elections, and keys that expire with them.
              </Empty>
            );
          }
          return (
            <Table
              label="Leases"
              rows={rows}
              rowKey={({ id }) => leaseName(id)}
              columns={[
                { title: 'Lease', cell: (lease) => <Remaining lease={lease} /> },
                { title: 'Keys', cell: (lease) => <Keys lease={lease} shown={keysShown} /> },
                { title: 'Revoke', quiet: true, numeric: true, cell: revoke },
              ]}
            />
          );
        }}
      </Loaded>
      {ids.length > PAGE_ROWS && (
        <nav class="row key-foot" aria-label="Pages of leases">
          <Button
            small
            forbidden={start === 0 ? 'This is the first page.' : undefined}
            onClick={() => show(start - PAGE_ROWS)}
          >
            Previous
          </Button>
          <Button
            small
            forbidden={start + PAGE_ROWS >= ids.length ? 'This is the last page.' : undefined}
            onClick={() => show(start + PAGE_ROWS)}
          >
            Next
          </Button>
        </nav>
      )}
    </Card>
  );
}

function Remaining({ lease: { id, ttl, grantedTtl } }: { readonly lease: Lease }) {
  const share = Math.min(100, (100 * ttl) / Math.max(1, grantedTtl));
  return (
    <div class="lease">
      <span class="mono lease-id">{leaseName(id)}</span>
      <span class="lease-bar">
        <span style={{ width: `${share}%` }} />
      </span>
      <span class="muted">
        {duration(1000 * ttl)} of {duration(1000 * grantedTtl)} left
      </span>
    </div>
  );
}

function Keys({ lease: { id, keys }, shown }: { readonly lease: Lease; readonly shown: number }) {
  if (keys === undefined) return <span class="muted">includes keys that you may not read</span>;
  if (keys.length === 0) return <span class="muted">none</span>;
  return (
    <div class="lease">
      {keys.slice(0, shown).map((key) => (
        <a key={escapeBytes(key)} class="mono" href={href('keys', { key: escapeBytes(key) })}>
          {escapeBytes(key)}
        </a>
      ))}
      {keys.length > shown && <a href={href('leases', { id: leaseName(id) })}>and {count(keys.length - shown)} more</a>}
    </div>
  );
}
