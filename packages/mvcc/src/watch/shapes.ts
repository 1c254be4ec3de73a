/** One object of each short-lived class on the path of a request. CONTRIBUTING.md says why they must stay alive. */
import { KeyEntry } from '../key-index/key-entry.js';
import { KeyPage } from '../key-index/key-page.js';
import { Omissions } from '../requests/omissions.js';
import type { KvState } from '../state/kv-state.js';
import { Pace } from '../state/long-change.js';
import { Change } from './change.js';

export function shapesOf(state: KvState): readonly object[] {
  return [
    new KeyEntry(new KeyPage(0), 0),
    new Pace(state.now),
    new Omissions(false),
    new Change(state, '', new Uint8Array(0)),
  ];
}
