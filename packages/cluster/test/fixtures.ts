/** Records and messages for tests. Member N is named `nN`, and has the peer URL `http://nN:2380`. */
import { type Mock, vi } from 'vitest';
import { formatId } from '../src/records/member-id.js';
import type { ClusterReport, MemberView } from '../src/records/member-view.js';
import type { StandbyReport } from '../src/records/standby-messages.js';

export const spyLogger = (): Record<'debug' | 'info' | 'warn' | 'error', Mock> => ({
  debug: vi.fn(),
  info: vi.fn(),
  warn: vi.fn(),
  error: vi.fn(),
});

export function memberView(id: number, more: Partial<MemberView> = {}): MemberView {
  const urls = { peerUrls: [`http://n${id}:2380`], clientUrls: [`http://n${id}:2379`] };
  return {
    id: formatId(id),
    name: `n${id}`,
    ...urls,
    isLearner: false,
    directoryId: `d${id}`,
    registration: '',
    ...more,
  };
}

export function clusterReport(members: readonly MemberView[], more: Partial<ClusterReport> = {}): ClusterReport {
  return { clusterId: formatId(12), members, leaderId: '', appliedIndex: 9, ...more };
}

export function standbyReport(more: Partial<StandbyReport> = {}): StandbyReport {
  return {
    ...{ registration: formatId(0xaa), name: 's', peerUrls: ['http://s:2380'], clientUrls: [], zone: '' },
    ...{ standbyOnly: false, minProtocol: 1, maxProtocol: 5, clusterId: 12, leaving: false, configIndex: 0 },
    ...more,
  };
}
