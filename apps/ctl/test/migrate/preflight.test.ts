import { AlarmType } from '@understudy/protocol';
import { expect, test } from 'vitest';
import { type Facts, findings } from '../../src/migrate/preflight-findings.js';

type Changes = { readonly [Part in keyof Facts]?: Partial<Facts[Part]> };

const E1 = { name: 'e1', clientUrls: ['client'], peerUrls: ['peer'], hasAnswered: true };
const N1 = { name: 'n1', answers: true, space: { usedBytes: 0, quotaBytes: 1000, freeBytes: 5000 } };

function found({ etcd, target, tmpdir }: Changes): string[] {
  const both = { alarms: [], authEnabled: true };
  const facts = {
    etcd: { ...both, versions: ['3.6.0'], members: [E1], usedBytes: 100, snapshotBytes: 200, quotaBytes: 0, ...etcd },
    target: { ...both, members: [N1], isClosed: true, revision: 1, leases: 0, clusterVersion: 5, ...target },
    tmpdir: { path: '/tmp', freeBytes: 5000, ...tmpdir },
  };
  const plan = { stage: 'copy', assumedStopped: [], hasStopCommand: false } as const;
  return findings(facts, plan).map(({ severity, text }) => `${severity}: ${text}`);
}

test.each<[RegExp, Changes]>([
  [/^error.*--quota-backend-bytes/, { etcd: { usedBytes: 1001 } }],
  [/^warning.*may grow/, { etcd: { quotaBytes: 2000 } }],
  [/^error.*disk of n1/, { target: { members: [{ ...N1, space: { ...N1.space, freeBytes: 50 } }] } }],
  [/^error.*TMPDIR/, { tmpdir: { freeBytes: 150 } }],
  [/^error.*NOSPACE/, { target: { alarms: [AlarmType.NOSPACE] } }],
  [/^error.*not empty/, { target: { isClosed: false, leases: 1 } }],
  [/^warning.*--await-migration/, { target: { isClosed: false } }],
  [/^warning.*n1 of this cluster is unreachable/, { target: { members: [{ ...N1, answers: false }] } }],
  [/^warning.*tunnel.*--stop-command/, { etcd: { members: [{ ...E1, peerUrls: [] }] } }],
  [/^error.*list the key names/, { target: { authEnabled: false } }],
  [/^warning.*must log in/, { etcd: { authEnabled: false } }],
  [/^warning.*checks no permissions/, { etcd: { versions: ['3.6.0', '3.5.21'] } }],
])('the only finding is %s', (expected, changes) => {
  expect(found(changes)).toEqual([expect.stringMatching(expected)]);
});
