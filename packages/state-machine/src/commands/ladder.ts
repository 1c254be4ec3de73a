/** Commands that change the ladder table: its policy, the members to be replaced, and how long members have been silent. */
import {
  ladderCodec,
  type SetDrain,
  type SetLeave,
  type SetPolicy,
  type SetSilences,
} from '../records/ladder-requests.js';
import { tableCommand } from './command.js';

const ladderCommand = tableCommand('ladder');

export const setPolicy = ladderCommand({
  kind: 20,
  since: 1,
  codec: ladderCodec<SetPolicy>(),
  apply: (request, { ladder, mvcc }) => {
    // Backups follow the keys by a watch, and must see earlier writes before this change.
    mvcc.endApply();
    return ladder.setPolicy(request);
  },
});

export const setDrain = ladderCommand({
  kind: 21,
  since: 1,
  codec: ladderCodec<SetDrain>(),
  apply: (request, { ladder, members }) => ladder.setDrain(request, members),
});

export const setLeave = ladderCommand({
  kind: 62,
  since: 4,
  codec: ladderCodec<SetLeave>(),
  apply: (request, { ladder, members }) => ladder.setLeave(request, members),
});

export const setSilences = ladderCommand({
  kind: 22,
  since: 1,
  codec: ladderCodec<SetSilences>(),
  apply: (request, { ladder, members }, { term }) => ladder.setSilences(request, term, members),
});
