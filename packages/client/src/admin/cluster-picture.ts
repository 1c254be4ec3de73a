// What the messages of an observation add up to. Pure.
import type { ClusterEvent, ClusterState, MemberSeries, Observation } from '@understudy/protocol';
import type { ClientError } from '../contracts/client-error.js';

/** The cluster at one moment, and its recent past. */
export interface ClusterPicture {
  readonly state: ClusterState;
  /** The last 500 events, and up to as many deletions, oldest first. The same array is reused until a new event arrives. */
  readonly events: readonly ClusterEvent[];
  /** The last ten minutes of each member's metrics, for up to twelve members. */
  readonly series: readonly MemberSeries[];
  /** The endpoint that sent this picture. */
  readonly endpoint: string;
  /** Set if the stream broke. The other fields repeat the last state received, while the client fails over. */
  readonly lost: ClientError | undefined;
}

const EVENTS_KEPT = 500;
const SAMPLES_KEPT = 300;

export function nextPicture(
  last: ClusterPicture | undefined,
  { state, events, series, whole }: Observation & { readonly state: ClusterState },
  endpoint: string,
): ClusterPicture {
  if (whole || last === undefined) return { state, events, series, endpoint, lost: undefined };
  const stays = ({ id }: MemberSeries): boolean => state.status?.members.some((member) => member.id === id) === true;
  return {
    state,
    events: events.length === 0 ? last.events : latest([...last.events, ...events]),
    series: series.length === 0 ? last.series : extended(last.series.filter(stays), series),
    endpoint,
    lost: undefined,
  };
}

/** Deletions are counted apart, so that they displace no other event. */
function latest(events: readonly ClusterEvent[]): ClusterEvent[] {
  const deletions = events.filter(({ deletion }) => deletion !== undefined).slice(-EVENTS_KEPT);
  const others = events.filter(({ deletion }) => deletion === undefined).slice(-EVENTS_KEPT);
  return [...deletions, ...others].sort((a, b) => a.sequence - b.sequence);
}

function extended(known: readonly MemberSeries[], added: readonly MemberSeries[]): MemberSeries[] {
  const byId = new Map(known.map(({ id, samples }) => [id, samples]));
  for (const { id, samples } of added) byId.set(id, [...(byId.get(id) ?? []), ...samples].slice(-SAMPLES_KEPT));
  return [...byId].map(([id, samples]) => ({ id, samples }));
}
