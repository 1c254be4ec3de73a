/** What operators and their tools can see of a member and its cluster. */
import type { FeatureContext } from '../dispatch/feature.js';
import type { LadderContext } from '../ladder/install.js';
import { DeletionRecorder } from './events/deletion-recorder.js';
import type { EventRecorder } from './events/event-recorder.js';
import { recordLeaderEvents } from './events/leader-events.js';
import { addMemberView } from './member-view.js';
import { addObserver } from './observer.js';
import { OwnTimings } from './state/own-timings.js';

export function installStatus(context: FeatureContext & LadderContext & { readonly events: EventRecorder }): void {
  const { table, member, access, ladder, events, opened, tasks } = context;
  addMemberView(table, member, access);
  const timings = new OwnTimings(opened);
  member.metrics.include(timings.registry);
  addObserver(table, { ...context, timings, files: opened.files });
  recordLeaderEvents(member, ladder, events);
  tasks.add(new DeletionRecorder(member));
}
