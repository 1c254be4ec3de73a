/**
 * Clients, users and roles are for administrators, and the names of deleted keys for those who may read them. The rest of
 * the status is for every user.
 */

import type { ClusterEvent, DeletedRange, MemberReport, Observation } from '@understudy/protocol';
import type { Member } from '../member/member.js';
import { ACCESS_CHANGE } from './events/command-words.js';
import { withoutKeys } from './events/deletion-event.js';

/** Streams share one frozen message, which is encoded once. */
const redacted = new WeakMap<Observation, Observation>();

/** `user` has been authenticated. */
export function maySeeClients({ state }: Member, user: string | undefined): boolean {
  const { auth } = state.mvcc;
  return !auth.enabled || (user !== undefined && auth.isRoot(user));
}

export function reportWithoutClients(report: MemberReport): MemberReport {
  return { ...report, performance: report.performance && { ...report.performance, clients: undefined } };
}

/** What a user sees who is no administrator. */
export function observationFor({ state }: Member, user: string | undefined, observation: Observation): Observation {
  const shared = observationWithoutClients(observation);
  if (shared.events.every(({ deletion }) => deletion === undefined)) return shared;
  const mayRead = ({ key, rangeEnd }: DeletedRange): boolean =>
    user !== undefined && state.mvcc.auth.mayRead(user, key, rangeEnd);
  const events = shared.events.map((event) =>
    event.deletion === undefined || event.deletion.ranges.every(mayRead) ? event : withoutKeys(event, event.deletion),
  );
  return { ...shared, events };
}

function observationWithoutClients(observation: Observation): Observation {
  const { state, events } = observation;
  const result =
    redacted.get(observation) ??
    Object.freeze({
      ...observation,
      events: events.map(eventWithoutNames),
      state: state && { ...state, reports: state.reports.map(reportWithoutClients) },
    });
  redacted.set(observation, result);
  return result;
}

function eventWithoutNames(event: ClusterEvent): ClusterEvent {
  return event.type === ACCESS_CHANGE ? { ...event, text: 'a change of users or roles' } : event;
}
