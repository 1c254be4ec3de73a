/** The commands that add to the ring of events. They are applied despite alarms, since these are among the events. */
import { deletionsCodec } from '../records/deletion-record.js';
import { eventsCodec } from '../records/event-record.js';
import { tableCommand } from './command.js';

export const recordEvents = tableCommand('ladder')({
  kind: 70,
  since: 4,
  codec: eventsCodec,
  apply: ({ events }, { ladder }) => {
    for (const event of events) ladder.events.add(event);
    return { ok: true as const };
  },
});

export const recordDeletions = tableCommand('ladder')({
  kind: 71,
  since: 6,
  codec: deletionsCodec,
  apply: ({ deletions }, { ladder }) => {
    ladder.events.addDeletions(deletions);
    return { ok: true as const };
  },
});
