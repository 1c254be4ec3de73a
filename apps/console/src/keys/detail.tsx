/** One key: its value, its history, and what can be done with it. */
import { compare, type KeyValue, op } from '@understudy/client';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { go, href } from '../session/route.js';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Confirm, type RunOptions } from '../ui/dialog.js';
import { Card, Facts } from '../ui/layout.js';
import { Empty, Loaded, Notice } from '../ui/states.js';
import { useLoad } from '../ui/use-load.js';
import { consistency, needsQuorum } from './access.js';
import { escapeBytes, unescapeBytes } from './byte-escapes.js';
import { Editor } from './editor.js';
import { History } from './history.js';
import { leaseName } from './lease-name.js';
import { Paused } from './live.js';
import type { Place } from './place.js';
import { Restore } from './restore.js';
import { covers, type KeyPermissions, spanOfKey } from './spans.js';
import { useChanges, useReloadAfter } from './use-changes.js';
import { Value } from './value.js';

interface Props {
  readonly name: string;
  readonly place: Place;
  readonly access: KeyPermissions;
}

export function KeyDetail({ name, place, access }: Props) {
  const span = useMemo(() => spanOfKey(unescapeBytes(name)), [name]);
  const revision = /^[1-9]\d{0,15}$/.test(place.at ?? '') ? Number(place.at) : undefined;
  const changes = useChanges(useMemo(() => (revision === undefined ? [span] : []), [span, revision]));
  const load = useLoad(
    (signal) => client().get(span.from, { revision, consistency: consistency.value, signal }),
    [consistency.value],
  );
  useReloadAfter(changes, load);
  const [dialog, setDialog] = useState<{ readonly kind: 'edit' | 'delete' | 'restore'; readonly kv: KeyValue } | null>(
    null,
  );
  const heading = useRef<HTMLParagraphElement>(null);
  useEffect(() => heading.current?.focus(), []);

  const current = revision === undefined ? load.value?.kv : undefined;
  const forbidden = covers(access.write, span) ? needsQuorum.value : 'None of your roles may write this key.';
  const restoreButton = (kv: KeyValue) =>
    kv.modRevision !== current?.modRevision && (
      <Button small forbidden={forbidden} onClick={() => setDialog({ kind: 'restore', kv })}>
        Restore this version
      </Button>
    );
  const showNewest = revision === undefined ? load.reload : () => go('keys', { ...place, at: undefined });
  const actions = (
    <>
      {current !== undefined && (
        <>
          <Button small icon="edit" forbidden={forbidden} onClick={() => setDialog({ kind: 'edit', kv: current })}>
            Edit
          </Button>
          <Button small icon="trash" forbidden={forbidden} onClick={() => setDialog({ kind: 'delete', kv: current })}>
            Delete
          </Button>
        </>
      )}
      <Button
        small
        kind="quiet"
        icon="close"
        label="Close the key"
        onClick={() => go('keys', { ...place, key: undefined, at: undefined })}
      />
    </>
  );
  return (
    <div class="stack key-detail">
      <Card title="Key" actions={actions}>
        <div class="stack">
          <p class="mono key-name" ref={heading} tabIndex={-1}>
            {escapeBytes(span.from)}
          </p>
          {revision !== undefined && (
            <Notice tone="warn" title={`As it was at revision ${revision}`}>
              <a href={href('keys', { ...place, at: undefined })}>Show the newest value</a>
            </Notice>
          )}
          <Paused changes={changes} />
          <Loaded load={load}>
            {({ kv }) => (kv === undefined ? <Empty icon="key" title="There is no such key" /> : <Content kv={kv} />)}
          </Loaded>
        </div>
      </Card>
      {load.value?.kv !== undefined && (
        <Card title="History">
          <History kv={load.value.kv} place={place} actions={restoreButton} />
        </Card>
      )}
      {dialog?.kind === 'edit' && <Editor subject={dialog.kv} onSaved={load.reload} onClose={() => setDialog(null)} />}
      {dialog?.kind === 'restore' && (
        <Restore version={dialog.kv} onRestored={showNewest} onClose={() => setDialog(null)} />
      )}
      {dialog?.kind === 'delete' && (
        <Confirm
          danger
          title="Delete this key?"
          action="Delete the key"
          done="Deleted."
          run={(options) => remove(dialog.kv, options).finally(load.reload)}
          onClose={() => setDialog(null)}
        >
          <p class="mono">{escapeBytes(span.from)}</p>
          <p>Its versions can be read at their revisions until the next compaction.</p>
        </Confirm>
      )}
    </div>
  );
}

function Content({ kv }: { readonly kv: KeyValue }) {
  const lease = leaseName(kv.lease);
  return (
    <>
      <Value value={kv.value} />
      <Facts
        items={[
          ['Changed at revision', kv.modRevision],
          ['Created at revision', kv.createRevision],
          ['Version', kv.version],
          [
            'Lease',
            kv.lease === 0n ? (
              'none'
            ) : (
              <a key="lease" class="mono" href={href('leases', { id: lease })}>
                {lease}
              </a>
            ),
          ],
        ]}
      />
    </>
  );
}

async function remove({ key, modRevision }: KeyValue, options: RunOptions): Promise<void> {
  const { succeeded } = await client().txn(
    {
      compare: [compare.modRevision(key, '=', modRevision)],
      success: [op.delete(key)],
    },
    options,
  );
  if (!succeeded) throw new Error('The key was changed or deleted meanwhile, so nothing was done. Look at it again.');
}
