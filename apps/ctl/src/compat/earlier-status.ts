// Adds the fields of a status that a leader of an earlier release sends only as text, or in another call.

import type { CallOptions, Client } from '@understudy/client';
import { parseEarlierStatus, problemOf } from '@understudy/membership';
import { AlarmType, type ClusterStatusResponse, PlannedAction } from '@understudy/protocol';

export async function fromEarlierRelease(
  client: Client,
  status: ClusterStatusResponse,
  options: CallOptions,
): Promise<ClusterStatusResponse> {
  const { problems, pausedActions, standbyNames } = parseEarlierStatus(status);
  const members = status.members.map((each) => ({
    ...each,
    name: each.name || (standbyNames.get(each.registration) ?? ''),
  }));
  const raised = await client.maintenance.alarms(options).catch(() => undefined);
  const alarms = (raised?.alarms ?? []).map(({ alarm, memberId }) => {
    const member = members.find(({ id }) => id === memberId) ?? { id: memberId, name: '' };
    return problemOf(alarm === AlarmType.CORRUPT ? 'CORRUPT' : 'NOSPACE', member);
  });
  return {
    ...status,
    members,
    problems: { items: [...alarms, ...problems] },
    pausedActions: { items: pausedActions.map((text) => PlannedAction.create({ text })) },
  };
}
