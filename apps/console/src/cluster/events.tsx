// What has happened in the cluster, newest first: decisions, elections, alarms and commands.
import './events.css';
import { computed } from '@preact/signals';
import type { ClusterEvent } from '@understudy/protocol';
import { useState } from 'preact/hooks';
import { href } from '../session/route.js';
import { picture } from '../session/session.js';
import { Choice } from '../ui/fields.js';
import { time } from '../ui/format.js';
import { Badge, Card, Page, type Tone } from '../ui/layout.js';
import { Empty } from '../ui/states.js';
import { type EventRun, eventRuns } from './event-runs.js';
import { Prose } from './prose.js';

const RECENT = 6;

const KINDS = [
  ['', 'All'],
  ['decision', 'Decisions'],
  ['election', 'Elections'],
  ['health', 'Health'],
  ['alarm', 'Alarms'],
  ['command', 'Commands'],
  ['deletion', 'Deletions'],
] as const;

/** Changes only with a new event, so the lists are not rendered with each picture. */
const events = computed(() => picture().events);

export function EventsView() {
  const [kind, setKind] = useState('');
  const [words, setWords] = useState('');
  const shown = events.value.filter(
    (event) =>
      (kind === '' || event.kind === kind) &&
      `${event.kind} ${event.text} ${event.outcome} ${event.detail} ${event.user}`
        .toLowerCase()
        .includes(words.toLowerCase()),
  );
  return (
    <Page title="Events" lead="The cluster keeps its last 500 events, even if the leader changes.">
      <div class="row">
        <Choice label="Kind" value={kind} options={KINDS} onChange={setKind} />
        <input
          type="search"
          aria-label="Search"
          placeholder="Search"
          value={words}
          onInput={(event) => setWords(event.currentTarget.value)}
        />
      </div>
      <Card flush>
        {shown.length === 0 && events.value.length > 0 ? (
          <Empty icon="search" title="No event matches" />
        ) : (
          <EventList shown={eventRuns(shown)} withIds />
        )}
      </Card>
    </Page>
  );
}

export function RecentEvents() {
  return (
    <Card title="Recent events" actions={<a href={href('events')}>All events</a>} flush>
      <EventList shown={eventRuns(events.value).slice(-RECENT)} />
    </Card>
  );
}

function EventList({ shown, withIds }: { readonly shown: readonly EventRun[]; readonly withIds?: boolean }) {
  if (shown.length === 0) {
    return (
      <Empty icon="list" title="No events yet">
        Elections, decisions, alarms and commands appear here.
      </Empty>
    );
  }
  return (
    <ol class="events">
      {shown.toReversed().map(({ first, last: event, times }) => (
        <li key={first.sequence}>
          <Time ms={event.timeMs} />
          <Badge tone={toneOf(event)}>{event.kind}</Badge>
          <p>
            <Prose text={event.text} withIds={withIds} /> <span class="muted">{circumstances(event)}</span>{' '}
            {times > 1 && <Badge>{`${times} times since ${time(first.timeMs)}`}</Badge>}
          </p>
        </li>
      ))}
    </ol>
  );
}

function Time({ ms }: { readonly ms: number }) {
  const date = new Date(ms);
  return (
    <time class="muted" dateTime={date.toJSON()} title={date.toString()}>
      {time(ms)}
    </time>
  );
}

function toneOf({ kind, type, outcome }: ClusterEvent): Tone {
  if (outcome === 'raised' || outcome === 'failed' || type === 'silent') return 'bad';
  if (outcome === 'refused' || outcome === 'dropped') return 'warn';
  if (outcome === 'cleared' || type === 'answers') return 'good';
  return kind === 'command' ? 'plain' : 'accent';
}

function circumstances({ kind, outcome, detail, user }: ClusterEvent): string {
  const result = outcome === 'done' || kind === 'alarm' ? '' : [outcome, detail].filter(Boolean).join(': ');
  const parts = [user && `by ${user}`, result].filter(Boolean);
  return parts.length === 0 ? '' : `(${parts.join('; ')})`;
}
