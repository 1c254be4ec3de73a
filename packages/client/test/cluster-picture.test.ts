import { ClusterEvent, ClusterState, Deletion } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { nextPicture } from '../src/admin/cluster-picture.js';

it('deletions displace no other event from a picture', () => {
  const update = (events: ClusterEvent[]) => ({ state: ClusterState.create(), events, series: [], whole: false });
  const first = nextPicture(undefined, update([ClusterEvent.create({ sequence: 1, kind: 'election' })]), '');
  const deletions = Array.from({ length: 600 }, (_, at) =>
    ClusterEvent.create({ sequence: 2 + at, deletion: Deletion.create() }),
  );
  const { events } = nextPicture(first, update(deletions), '');
  expect(events).toEqual([...first.events, ...deletions.slice(100)]);
});
