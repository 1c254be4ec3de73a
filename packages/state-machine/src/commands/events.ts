/** The command that adds to the ring of events. It is applied despite alarms, since these are among the events. */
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
