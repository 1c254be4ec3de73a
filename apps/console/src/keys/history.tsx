/** The versions of a key back to the last compaction, each with what it changed. */
import { ClientError, type KeyValue } from '@understudy/client';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { href } from '../session/route.js';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { bytes } from '../ui/format.js';
import { Loaded } from '../ui/states.js';
import { useLoad } from '../ui/use-load.js';
import { consistency } from './access.js';
import { Difference } from './difference.js';
import type { Place } from './place.js';

const STEP = 5;

interface Versions {
  /** The newest first. */
  readonly list: readonly KeyValue[];
  /** `created`: no deletion before the oldest one is known. */
  readonly end: 'more' | 'created' | 'compacted';
}

interface Props {
  readonly kv: KeyValue;
  readonly place: Place;
  readonly actions: (version: KeyValue) => ComponentChildren;
}

interface HistoryProps extends Props {
  /** The revisions at which the key is known to have been deleted, the oldest first. */
  readonly deletions: readonly number[];
  /** Begins the search for deletions; undefined once it has begun. */
  readonly onSearch: (() => void) | undefined;
}

export function History({ kv, place, actions, deletions, onSearch }: HistoryProps) {
  const [wanted, want] = useState(STEP);
  const earlier = deletions.filter((revision) => revision < kv.modRevision);
  const load = useLoad((signal) => versionsUpTo(kv, earlier, wanted, signal), [kv.modRevision, earlier.at(-1), wanted]);
  return (
    <Loaded load={load}>
      {({ list, end }) => (
        <div class="stack">
          <ol class="versions">
            {(end === 'more' ? list.slice(0, -1) : list).map((version, at) => (
              <Version
                key={version.modRevision}
                kv={version}
                before={list[at + 1]}
                place={place}
                actions={actions}
                isOpen={at === 0}
              />
            ))}
          </ol>
          {end === 'compacted' && <p class="muted">Earlier versions were removed by a compaction.</p>}
          {end === 'more' && (
            <div>
              <Button small onClick={() => want(wanted + 2 * STEP)}>
                Show earlier versions
              </Button>
            </div>
          )}
          {end === 'created' &&
            (onSearch ? (
              <div>
                <Button small onClick={onSearch}>
                  Look for deleted versions
                </Button>
              </div>
            ) : (
              <p class="muted">Versions that were deleted since the last compaction appear here as they are found.</p>
            ))}
        </div>
      )}
    </Loaded>
  );
}

interface VersionProps extends Props {
  readonly before: KeyValue | undefined;
  readonly isOpen: boolean;
}

function Version({ kv, before, place, actions, isOpen }: VersionProps) {
  const [open, setOpen] = useState(isOpen);
  return (
    <li>
      <details open={open} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>
          Revision {kv.modRevision}
          <span class="muted">
            {kv.version === 1 ? 'created' : `version ${kv.version}`}, {bytes(kv.value.length)}
          </span>
        </summary>
        {open && (
          <div class="stack">
            {before !== undefined && <Difference before={before.value} after={kv.value} />}
            <div class="row">
              <a href={href('keys', { ...place, at: String(kv.modRevision) })}>Show the value at this revision</a>
              {actions(kv)}
            </div>
          </div>
        )}
      </details>
    </li>
  );
}

/** One more than wanted, to which the last one is compared. */
async function versionsUpTo(
  newest: KeyValue,
  deletions: readonly number[],
  wanted: number,
  signal: AbortSignal,
): Promise<Versions> {
  const list = [newest];
  for (let last = newest; ;) {
    const endedAt = last.version > 1 ? last.modRevision : deletions.findLast((revision) => revision < last.modRevision);
    if (endedAt === undefined) break;
    if (list.length > wanted) return { list, end: 'more' };
    try {
      const { kv } = await client().get(last.key, {
        revision: endedAt - 1,
        consistency: consistency.value,
        signal,
      });
      // A transaction may have created the key and changed it again.
      if (kv === undefined) break;
      list.push(kv);
      last = kv;
    } catch (error) {
      if (error instanceof ClientError && error.code === 'OUT_OF_RANGE') return { list, end: 'compacted' };
      throw error;
    }
  }
  return { list, end: 'created' };
}
