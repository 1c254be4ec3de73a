/** Reports for tests. The voters of cluster `old` are a, b and c. */
import type { GenerationReport, MemberPosition, Sighting } from '../../src/generations/report.js';

export type More = Partial<GenerationReport>;

export const urlOf = (host: string): string => `http://${host}.test:1`;
export const down = (host: string): Sighting => ({ url: urlOf(host), kind: 'silent', cause: 'refused' });
export function standby(host: string, more: More = {}): GenerationReport {
  const { member = null, servingSinceMs = 1 } = more;
  return {
    ...{ processId: host, peerUrl: urlOf(host), names: ['app'], clusterId: 'old', member, replaced: [], copies: 0 },
    ...{ servingSinceMs, tenure: { createdAtMs: null, quorumSinceMs: member?.leaderId ? servingSinceMs : null } },
    ...{ isListed: true, isRequested: false, mayYield: false, nominee: 'a', isIdle: false, absentMs: {}, ...more },
  };
}
const POSITION = { leaderId: '', voterSets: [[...'abc']], canVote: true, appliedIndex: 9, revision: 5 };
export const voter = (host: string, position: Partial<MemberPosition> = {}, more: More = {}) =>
  standby(host, { member: { ...POSITION, id: host, logEnd: { term: 2, index: 9 }, ...position }, ...more });
/** The only voter of a cluster that has its name. */
export const leader = (host: string, more: More = {}, position: Partial<MemberPosition> = {}) =>
  voter(host, { leaderId: host, voterSets: [[host]], ...position }, { clusterId: host, ...more });

export const since = (quorumSinceMs: number | null, createdAtMs = quorumSinceMs): More => ({
  tenure: { quorumSinceMs, createdAtMs },
});

export const sightingOf = (one: GenerationReport | Sighting): Sighting =>
  'kind' in one ? one : { url: one.peerUrl, kind: 'unsure', cause: '', machine: one, generation: one };
