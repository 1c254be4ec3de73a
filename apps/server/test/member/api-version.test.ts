/** The reported versions: of one member, of members of several releases, and on a request for a downgrade. */
import { type MemberRecord, newMemberRecord } from '@understudy/cluster/internal/tables';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { clusterVersion } from '../../src/member/api-version.js';
import { ETCD_API_VERSION, minorVersion } from '../../src/version.js';
import { jsonCall } from '../json-call.js';
import { type LoneServer, startLoneServer } from '../lone-server.js';

const OWN = minorVersion(ETCD_API_VERSION);

describe('the version of a cluster', () => {
  const member = (id: number, protocol: MemberRecord['protocol']): MemberRecord =>
    newMemberRecord({ id, peerUrls: [], protocol });
  const speaks = (api: string) => ({ min: 1, max: 1, api });

  it('is the lowest version of a member, without its patch', () => {
    expect(clusterVersion([member(1, speaks('3.12.1')), member(2, speaks('3.9.4'))])).toBe('3.9.0');
  });

  it('is 3.4 while a member runs a release that reports no version', () => {
    expect(clusterVersion([member(1, speaks('3.7.4')), member(2, { min: 1, max: 1 })])).toBe('3.4.0');
  });

  it('ignores a member that was added and has never started', () => {
    expect(clusterVersion([member(1, speaks('3.7.4')), member(2, null)])).toBe('3.7.0');
    expect(clusterVersion([member(2, null)])).toBe(OWN);
  });
});

describe('a server', () => {
  let lone: LoneServer;
  beforeAll(async () => {
    lone = await startLoneServer();
  });
  afterAll(() => lone.end());

  const [major, minor] = OWN.split('.').map(Number) as [number, number];
  const downgrade = async (body: object): Promise<unknown> => {
    const { status, body: answer } = await jsonCall(lone.clientUrl, '/v3/maintenance/downgrade', body);
    return status === 200 ? answer['version'] : answer['message'];
  };

  it('reports the version of its API on both ports and in its status', async () => {
    const body = { etcdserver: ETCD_API_VERSION, etcdcluster: OWN, storage: OWN };
    for (const url of [lone.clientUrl, lone.peerUrl]) {
      expect(await (await fetch(`${url}/version`)).json()).toEqual(body);
    }
    const status = await jsonCall(lone.clientUrl, '/v3/maintenance/status', {});
    expect(status.body).toMatchObject({ version: ETCD_API_VERSION, storageVersion: OWN, downgradeInfo: {} });
  });

  it('refuses a downgrade with the reason, and what etcd refuses in its words', async () => {
    for (const action of ['VALIDATE', 'ENABLE']) {
      for (const version of [`${major}.${minor - 1}`, `${major}.${minor - 1}.3`]) {
        expect(await downgrade({ action, version })).toContain(
          `no server of version ${major}.${minor - 1} reads the data`,
        );
      }
      for (const version of [OWN, `${major}.${minor - 2}`, `${major + 1}.0`]) {
        expect(await downgrade({ action, version })).toBe('etcdserver: invalid downgrade target version');
      }
      for (const version of ['', 'x', '3']) {
        expect(await downgrade({ action, version })).toBe('etcdserver: wrong downgrade target version format');
      }
    }
    expect(await downgrade({ action: 'CANCEL' })).toBe(`${major}.${minor}`);
    expect(await downgrade({ action: 7 })).toBe('etcdserver: unknown method');
  });
});
