/** The revisions at which a key was deleted. Only a watch finds them, and it reads all history since the last compaction. */
import { ClientError } from '@understudy/client';
import { useState } from 'preact/hooks';
import { client } from '../session/session.js';
import { type Load, useLoad } from '../ui/use-load.js';

const KEPT = 1000;

export interface Deletions extends Pick<Load<unknown>, 'error' | 'reload'> {
  /** The oldest first. A watch does not say when it has caught up, so more may follow at any time. */
  readonly revisions: readonly number[];
}

export function useDeletions(key: Uint8Array, isOn: boolean): Deletions {
  const [revisions, setRevisions] = useState<readonly number[]>([]);
  const follow = async (signal: AbortSignal, startRevision: number): Promise<void> => {
    let found: number[] = [];
    try {
      for await (const { events } of client().watch(key, { startRevision, ignore: 'puts', signal }).updates()) {
        found = found.concat(events.map(({ kv }) => kv.modRevision)).slice(-KEPT);
        setRevisions(found);
      }
    } catch (error) {
      if (!(error instanceof ClientError && error.compactRevision)) throw error;
      await follow(signal, error.compactRevision);
    }
  };
  return { ...useLoad(async (signal) => isOn && follow(signal, 1), [key, isOn]), revisions };
}
