/** A standby forwards a caller's certificate. Nobody else can, and the voter decides about it. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Client } from '@understudy/client';
import { CHAIN_HEADER, FORWARDED_HEADER } from '@understudy/rpc-server';
import { lacks } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import * as identity from '../../src/forwarding/member-identity.js';
import { loginOutcomes, SECRET } from './callers.js';
import { httpsUrlOf, SecuredCluster } from './secured-cluster.js';
import { certificateOf, SETUPS, type Settings } from './setups.js';

const SERVED = ['served', 'served'];
const MOVES_ON = ['unavailable', 'unavailable'];

describe.skipIf(lacks('openssl'))('a login by certificate at a standby', { tags: ['slow'] }, () => {
  let cluster: SecuredCluster;
  const as = (name: string) => ({ tls: certificateOf(cluster.machines.directory, name), token: '' });

  async function standby(changes: Settings = {}): Promise<string> {
    await cluster.restart(cluster.third, changes);
    await cluster.third.server.joined;
    return httpsUrlOf(cluster.third);
  }

  beforeAll(async () => {
    cluster = await SecuredCluster.start(SETUPS['login by certificate, common names and revocations']?.settings ?? {});
    await cluster.admin.ladder.pause();
  });
  afterAll(() => cluster.end());

  it('is served even if the standby lacks --client-cert-auth', async () => {
    expect(await loginOutcomes(await standby({ 'client-cert-auth': undefined }), as('root'))).toEqual(SERVED);
  });

  it('makes Node warn of no leak', async () => {
    const url = await standby();
    const warn = vi.spyOn(process, 'emitWarning');
    onTestFinished(() => warn.mockRestore());
    expect(await loginOutcomes(url, as('root'))).toEqual(SERVED);
    expect(warn).not.toHaveBeenCalled();
  });

  it('cannot be claimed by a header of the client, at a standby or at a voter', async () => {
    const { raw } = new X509Certificate(readFileSync(`${cluster.machines.directory}/root.crt`));
    const forged = { [CHAIN_HEADER]: `${Buffer.alloc(32).toString('base64url')}:${raw.toString('base64url')}` };
    for (const url of [await standby(), httpsUrlOf(cluster.voters[0])]) {
      for (const headers of [forged, { ...forged, [FORWARDED_HEADER]: '1' }]) {
        expect(await loginOutcomes(url, as('machine'), headers)).not.toContain('served');
      }
    }
  });

  it.each([undefined, '@/other-token.key'])('with the secret %s, makes the client move on', async (secret) => {
    const url = await standby({ 'cluster-secret-file': secret });
    expect(await loginOutcomes(url, as('root'))).toEqual(MOVES_ON);
    expect(await loginOutcomes(url, await cluster.insider())).toEqual(SERVED);
    const tls = { ...(as('root').tls as object), rejectUnauthorized: false };
    const client = new Client({ endpoints: [url, httpsUrlOf(cluster.voters[0])], tls }, { followLeader: false });
    onTestFinished(() => client.close());
    await client.put('by', 'a certificate');
    expect((await client.get(SECRET.key)).kv?.text()).toBe(SECRET.value);
  });

  it('is not sent over gRPC to a voter that would ignore it, while calls with a token are served', async () => {
    const older = vi.spyOn(identity, 'acceptsChains').mockReturnValue(false);
    onTestFinished(() => older.mockRestore());
    const url = await standby();
    expect((await loginOutcomes(url, as('root')))[0]).toBe('unavailable');
    expect(await loginOutcomes(url, await cluster.insider())).toEqual(SERVED);
  });
});
