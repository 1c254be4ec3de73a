/**
 * One machine of a secured cluster gets one wrong setting. Then it must refuse to start, give outsiders nothing, or be
 * named by a critical problem.
 */
import { ConfigError } from '@understudy/data-dir';
import { lacks } from '@understudy/testbed';
import { withTimeout } from '@understudy/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { FLAGS } from '../../src/config/flags/flag-names.js';
import { SECURITY_FLAGS } from '../../src/config/flags/security-flags.js';
import type { Machine } from '../machines.js';
import { ALL_PROTOCOLS, entersPeerPort, loginOutcomes, readsOver } from './callers.js';
import { HAS_OWN_HOST, httpsUrlOf, type Role, SecuredCluster } from './secured-cluster.js';
import { outsiders, SETUPS, type Settings, type Setup, WEAKER } from './setups.js';

type Slip = readonly [title: string, changes: (machine: Machine) => Settings];

/** A machine that has not joined by then is tried as it is. */
const JOIN_MS = 2000;

const onAllAddresses = (url: string): string => url.replace(/^.*:/, 'http://0.0.0.0:');

const URL_SLIPS: readonly Slip[] = [
  ['http for clients', ({ clientUrl }) => ({ 'listen-client-urls': onAllAddresses(clientUrl) })],
  ['a further plain port for clients', (own) => ({ 'listen-client-urls': `${httpsUrlOf(own)},http://0.0.0.0:0` })],
  ...(HAS_OWN_HOST ? ['listen-client-urls', 'listen-peer-urls'] : []).map((name) => withValue(name, undefined)),
  [
    'http for peers',
    ({ peerUrl }) => ({
      'listen-peer-urls': onAllAddresses(peerUrl),
      'initial-advertise-peer-urls': peerUrl.replace('https', 'http'),
    }),
  ],
];

function withValue(name: string, value: string | undefined): Slip {
  return [value === undefined ? `no --${name}` : `--${name}=${value}`, () => ({ [name]: value })];
}

/** Each flag of the setup is left out and weakened. On a voter, each other security switch is flipped too. */
function slipsOf({ settings }: Setup, role: Role): Slip[] {
  const ofFlags = FLAGS.flatMap((flag) => {
    const given = settings[flag.name];
    if (given !== undefined)
      return [...new Set([undefined, WEAKER[given]])].map((value) => withValue(flag.name, value));
    const values = flag.kind === 'boolean' ? ['true', 'false'] : (flag.choices ?? []);
    const others =
      role === 'voter' && SECURITY_FLAGS.flags.includes(flag)
        ? values.filter((value) => value !== String(flag.default))
        : [];
    return others.map((value) => withValue(flag.name, value));
  });
  // These flags are one setting, since the server refuses the others without their CA.
  const withoutCa = [
    /^(trusted-ca-file|client-cert-a|client-crl)/,
    /^peer-(trusted-ca-file|client-cert-auth|cert-allowed|crl)/,
  ]
    .map((pattern) => Object.keys(settings).filter((name) => pattern.test(name)))
    .filter((names) => names.length > 1)
    .map(
      (names): Slip => [
        `none of ${names.join(', ')}`,
        () => Object.fromEntries(names.map((name) => [name, undefined])),
      ],
    );
  // With a folder, the default client URL has the host of the peer URL, whose port 2379 the tests cannot share.
  const ofUrls = URL_SLIPS.filter(([title]) => !settings['cluster-dir'] || title !== 'no --listen-client-urls');
  return [...ofFlags, ...withoutCa, ...ofUrls];
}

/** Who gets in at this machine, and how. */
async function intrusions(cluster: SecuredCluster, { server }: Machine, setup: Setup): Promise<string[]> {
  const { clientUrls, peerUrls } = server;
  const callers = outsiders(cluster.machines.directory, await cluster.insider());
  const reads = setup.refusedClients.flatMap((name) =>
    clientUrls.map(async (url) => (await readsOver(url, callers[name])).map((protocol) => `${name} over ${protocol}`)),
  );
  const entries = setup.refusedPeers.flatMap((name) =>
    peerUrls.map(async (url) => ((await entersPeerPort(url, callers[name])) ? [`${name} as a peer`] : [])),
  );
  return (await Promise.all([...reads, ...entries])).flat();
}

/** Whatever a standby has forgotten, a login by certificate is the voters' decision, and a user is never told that it has none. */
async function expectVotersToCheckLogins(cluster: SecuredCluster, { server }: Machine): Promise<void> {
  const insider = { ...(await cluster.insider()), token: '' };
  const callers = outsiders(cluster.machines.directory, insider);
  for (const url of server.clientUrls) {
    for (const name of ['no TLS', 'no certificate', 'another CA', 'another name', 'a revoked certificate'] as const) {
      expect(await readsOver(url, callers[name]), name).toEqual([]);
    }
    if (!url.startsWith('https')) continue;
    for (const outcome of await loginOutcomes(url, insider)) expect(outcome).toBeOneOf(['served', 'unavailable']);
  }
}

function describeSlips(setup: Setup, role: Role, slipTags: string[]): void {
  const own = role === 'standby-only' ? { role } : {};
  const isStandby = role === 'standby' || role === 'standby-only';
  let cluster: SecuredCluster;
  const critical = async () => (await cluster.problems()).filter((problem) => problem.startsWith('n3 critical'));

  beforeAll(async () => {
    cluster = await SecuredCluster.start(setup.settings);
    if (isStandby) await cluster.restart(cluster.third, own);
    else await cluster.addThird(role);
    await cluster.admin.ladder.pause();
  });
  afterAll(() => cluster.end());

  it('with the right settings, serves only insiders and has no problem', async () => {
    await expect.poll(async () => readsOver(httpsUrlOf(cluster.third), await cluster.insider())).toEqual(ALL_PROTOCOLS);
    if (setup.hasCertificateLogin) {
      const user = { ...(await cluster.insider()), token: '' };
      expect(await loginOutcomes(httpsUrlOf(cluster.third), user)).toEqual(['served', 'served']);
    }
    for (const machine of [cluster.voters[0], cluster.third])
      expect(await intrusions(cluster, machine, setup)).toEqual([]);
    await expect.poll(async () => (await cluster.status()).security).toMatchObject({ unchecked: 0, exposed: 0 });
  });

  it.each(slipsOf(setup, role))('with %s, is no silent way in', { tags: slipTags }, async (_title, changes) => {
    const { third } = cluster;
    await third.stop();
    // The problem of the previous row must not pass for this one's.
    await expect.poll(critical).toEqual([]);
    const refusal = await cluster.restart(third, { ...own, ...changes(third) }).catch((error: unknown) => error);
    if (refusal !== undefined) {
      expect(refusal).toBeInstanceOf(ConfigError);
      expect(String(refusal)).toMatch(/--[a-z]/);
      return;
    }
    const hasJoined = await withTimeout(
      third.server.joined.then(() => true),
      JOIN_MS,
    );
    if (isStandby && setup.hasCertificateLogin) await expectVotersToCheckLogins(cluster, third);
    // A standby that cannot even register has nothing behind its peer port, and never becomes a member.
    const found = await intrusions(cluster, third, isStandby && !hasJoined ? { ...setup, refusedPeers: [] } : setup);
    if (found.length > 0) await expect.poll(critical, { message: found.join(', ') }).not.toEqual([]);
  });
}

/** Each role has a file of its own, so that they run side by side. `npm test` runs only the setups in `quick`. */
export function describeForgottenFlags(role: Role, quick: Record<string, 'all cases' | 'right settings'> = {}): void {
  for (const [name, setup] of Object.entries(SETUPS)) {
    const tags = name in quick ? [] : ['slow'];
    describe.skipIf(lacks('openssl'))(`in a cluster with ${name}, a ${role}`, { tags }, () =>
      describeSlips(setup, role, quick[name] === 'right settings' ? ['slow'] : []),
    );
  }
}
