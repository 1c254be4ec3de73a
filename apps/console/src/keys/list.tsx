/** The folders and keys under the prefix, page by page. */
import { useState } from 'preact/hooks';
import { go, href } from '../session/route.js';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { plural } from '../ui/format.js';
import { Icon } from '../ui/icon.js';
import { Badge, Card } from '../ui/layout.js';
import { Empty, Loaded } from '../ui/states.js';
import { Table } from '../ui/table.js';
import { useLoad } from '../ui/use-load.js';
import { consistency, needsQuorum } from './access.js';
import { escapeBytes, shortName, unescapeBytes } from './byte-escapes.js';
import { DeletePrefix } from './delete-prefix.js';
import { listKeys, type Row } from './listing.js';
import type { Place } from './place.js';
import { PREFIX_HINT } from './prefix-search.js';
import { covers, type KeyPermissions, spanOfPrefix } from './spans.js';
import { type Changes, useReloadAfter } from './use-changes.js';

interface Props {
  readonly place: Place;
  readonly access: KeyPermissions;
  readonly changes: Changes;
}

export function KeyList({ place, access, changes }: Props) {
  const prefix = unescapeBytes(place.prefix ?? '');
  const request = {
    readable: access.read,
    prefix,
    start: unescapeBytes(place.start ?? ''),
    flat: place.flat !== undefined,
  };
  const load = useLoad(
    (signal) => listKeys(client(), request, { consistency: consistency.value, signal }),
    [place.start, consistency.value],
  );
  useReloadAfter(changes, load);
  const [deleting, setDeleting] = useState(false);
  const span = spanOfPrefix(prefix);
  const total = load.value?.total ?? 0;
  const forbidden =
    covers(access.write, span) && covers(access.read, span)
      ? needsQuorum.value
      : 'Your roles may not read and write every key with this prefix.';
  const deleteAll = prefix.length > 0 && total > 0 && (
    <Button small kind="quiet" icon="trash" forbidden={forbidden} onClick={() => setDeleting(true)}>
      Delete all
    </Button>
  );
  return (
    <Card flush title={load.value === undefined ? 'Keys' : plural(total, 'key')} actions={deleteAll}>
      {changes.stopped !== null && (
        <div class="row key-foot">
          <Badge tone="warn">This list may be outdated</Badge>
          <Button small icon="refresh" onClick={changes.resume}>
            Refresh
          </Button>
        </div>
      )}
      <Loaded load={load}>
        {({ rows }) => <Rows rows={rows} place={place} isPartial={!covers(access.read, span)} />}
      </Loaded>
      <Pages next={load.value?.next ?? null} place={place} />
      {deleting && <DeletePrefix prefix={prefix} onDeleted={load.reload} onClose={() => setDeleting(false)} />}
    </Card>
  );
}

function Rows({
  rows,
  place,
  isPartial,
}: {
  readonly rows: readonly Row[];
  readonly place: Place;
  readonly isPartial: boolean;
}) {
  const note = isPartial && 'Only the keys that your roles may read are listed.';
  if (rows.length === 0) {
    if (place.start !== undefined) return <Empty icon="key" title="No more keys" />;
    return (
      <Empty icon="key" title={place.prefix === undefined ? 'No keys yet' : 'No key has this prefix'}>
        {place.prefix !== undefined && PREFIX_HINT} {note || 'Keys appear here as soon as they are written.'}
      </Empty>
    );
  }
  const folder = unescapeBytes(place.prefix ?? '').lastIndexOf(0x2f) + 1;
  const name = ({ kind, path }: Row) => {
    const own = path.subarray(place.flat === undefined && folder < path.length ? folder : 0);
    const target =
      kind === 'folder' ? { prefix: escapeBytes(path) } : { ...place, key: escapeBytes(path), at: undefined };
    return (
      <a class="key-row" href={href('keys', target)} aria-current={kind === 'key' && escapeBytes(path) === place.key}>
        <Icon name={kind === 'folder' ? 'folder' : 'file'} />
        <span class="mono">{shortName(own)}</span>
      </a>
    );
  };
  const about = (row: Row) => (
    <span class="muted key-about">
      {row.kind === 'key' && row.kv.lease !== 0n && <Badge>lease</Badge>}
      {row.kind === 'folder' ? plural(row.keys, 'key') : `revision ${row.kv.modRevision}`}
    </span>
  );
  return (
    <>
      <Table
        label="Keys and folders"
        rows={rows}
        rowKey={({ kind, path }) => `${kind} ${escapeBytes(path)}`}
        columns={[
          { title: 'Name', cell: name },
          { title: 'Keys or last change', quiet: true, numeric: true, cell: about },
        ]}
      />
      {note && <p class="muted key-foot">{note}</p>}
    </>
  );
}

/** Ranges have no offsets, so the way back is the list of the pages that were seen since the last reload. */
function Pages({ next, place }: { readonly next: Uint8Array | null; readonly place: Place }) {
  const [earlier] = useState(() => new Map<string, string | undefined>());
  if (next === null && place.start === undefined) return null;
  const show = (start: string | undefined): void => go('keys', { ...place, start });
  const forward = (): void => {
    if (next === null) return;
    earlier.set(escapeBytes(next), place.start);
    show(escapeBytes(next));
  };
  return (
    <nav class="row key-foot" aria-label="Pages of keys">
      <Button
        small
        forbidden={place.start === undefined ? 'This is the first page.' : undefined}
        onClick={() => show(earlier.get(place.start ?? ''))}
      >
        {place.start === undefined || earlier.has(place.start) ? 'Previous' : 'First page'}
      </Button>
      <Button small forbidden={next === null ? 'This is the last page.' : undefined} onClick={forward}>
        Next
      </Button>
    </nav>
  );
}
