/** One key: its value, or its last one if it was deleted, its history, and what can be done with it. */
import { compare, type KeyValue, op } from '@understudy/client';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { go, href } from '../session/route.js';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Confirm, type RunOptions } from '../ui/dialog.js';
import { Card, Facts } from '../ui/layout.js';
import { Empty, Failure, Loaded, Notice } from '../ui/states.js';
import { useLoad } from '../ui/use-load.js';
import { consistency, needsQuorum, whyNotPermitted } from './access.js';
import { escapeBytes, unescapeBytes } from './byte-escapes.js';
import { Editor } from './editor.js';
import { History } from './history.js';
import { leaseName } from './lease-name.js';
import { Paused } from './live.js';
import type { Place } from './place.js';
import { Restore } from './restore.js';
import { type KeyPermissions, spanOfKey } from './spans.js';
import { useChanges, useReloadAfter } from './use-changes.js';
import { useDeletions } from './use-deletions.js';
import { Value } from './value.js';

interface Props {
  readonly name: string;
  readonly place: Place;
  readonly access: KeyPermissions;
}

interface OpenDialog {
  readonly kind: 'edit' | 'delete' | 'restore' | 'undelete';
  readonly kv: KeyValue;
}

export function KeyDetail({ name, place, access }: Props) {
  const span = useMemo(() => spanOfKey(unescapeBytes(name)), [name]);
  const revision = /^[1-9]\d{0,15}$/.test(place.at ?? '') ? Number(place.at) : undefined;
  const changes = useChanges(useMemo(() => (revision === undefined ? [span] : []), [span, revision, access]));
  const load = useLoad(
    (signal) => client().get(span.from, { revision, consistency: consistency.value, signal }),
    [consistency.value],
  );
  useReloadAfter(changes, load);
  const isAbsent = load.value !== undefined && load.value.kv === undefined;
  // The search is expensive, so a key that exists gets it only on request, and it does not start over with each change.
  const [searches, setSearches] = useState(false);
  if (isAbsent && !searches) setSearches(true);
  const deletions = useDeletions(span.from, searches && changes.stopped === null);
  const shownAt = revision ?? load.value?.header.revision ?? 0;
  const deletedAt = isAbsent ? deletions.revisions.findLast((each) => each <= shownAt) : undefined;
  const last = useLoad(
    async (signal) =>
      deletedAt === undefined
        ? undefined
        : client().get(span.from, { revision: deletedAt - 1, consistency: consistency.value, signal }),
    [deletedAt],
  );
  const shown = load.value?.kv ?? last.value?.kv;
  const [dialog, setDialog] = useState<OpenDialog | null>(null);
  const heading = useRef<HTMLParagraphElement>(null);
  useEffect(() => heading.current?.focus(), []);

  const current = revision === undefined ? load.value?.kv : undefined;
  const forbidden = whyNotPermitted(access, span) ?? needsQuorum.value;
  const restoreButton = (kv: KeyValue) =>
    kv.modRevision !== current?.modRevision && (
      <Button small forbidden={forbidden} onClick={() => setDialog({ kind: isAbsent ? 'undelete' : 'restore', kv })}>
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
      {isAbsent && shown && (
        <Button small icon="refresh" forbidden={forbidden} onClick={() => setDialog({ kind: 'undelete', kv: shown })}>
          Restore
        </Button>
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
          {deletedAt !== undefined && (
            <Notice tone="warn" title={`Deleted at revision ${deletedAt}`}>
              {shown && <p>This was its last version.</p>}
            </Notice>
          )}
          <Loaded load={deletedAt === undefined ? load : last}>
            {(answer) =>
              answer?.kv ? (
                <Content kv={answer.kv} />
              ) : (
                <Empty icon="key" title="There is no such key">
                  If it was deleted since the last compaction, its last version appears here once it is found.
                </Empty>
              )
            }
          </Loaded>
          {deletions.error !== undefined && <Failure error={deletions.error} retry={deletions.reload} />}
        </div>
      </Card>
      {shown !== undefined && (
        <Card title="History">
          <History
            kv={shown}
            place={place}
            actions={restoreButton}
            deletions={deletions.revisions}
            onSearch={searches ? undefined : () => setSearches(true)}
          />
        </Card>
      )}
      {dialog?.kind === 'edit' && <Editor subject={dialog.kv} onSaved={load.reload} onClose={() => setDialog(null)} />}
      {(dialog?.kind === 'restore' || dialog?.kind === 'undelete') && (
        <Restore
          version={dialog.kv}
          isUndelete={dialog.kind === 'undelete'}
          onRestored={showNewest}
          onClose={() => setDialog(null)}
        />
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
          <p>Its page can restore it until the next compaction.</p>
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
