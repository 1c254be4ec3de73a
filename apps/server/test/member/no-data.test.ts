import { Client } from '@understudy/client';
import { type MethodDescriptor, StatusCode, services } from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { isNodeLocal } from '../../src/dispatch/learner-methods.js';
import { Machines } from '../machines.js';

const NO_DATA = 'understudy: this member has not received the data yet; retry later, or ask another member';

it.each([
  ['a snapshot', true],
  ['the log', false],
])('a learner that copies from %s answers no call from its own state', { timeout: 60_000 }, async (_, compacts) => {
  const machines = await Machines.open();
  onTestFinished(() => machines.end());
  const leader = await machines.start('n1', '--learner-bytes-per-second=65536');
  const client = new Client({ endpoints: [leader.clientUrl] });
  onTestFinished(() => client.close());
  for (let key = 0; key < 20; key += 1) await client.put(`big${key}`, 'x'.repeat(500_000));
  if (compacts) await leader.services.member.node.snapshot({ keepEntries: 0 });
  const learner = await machines.add('n2');
  await client.cluster.memberAdd({ peerUrls: [learner.peerUrl], isLearner: true });
  await learner.start(`--join=${leader.clientUrl}`);
  await waitUntil('it is a member', () => learner.server.mode === 'peer');
  const { dispatcher, member } = learner.services;
  // By then its state has the first voter, as it was when the cluster began.
  if (!compacts) await waitUntil('it applies entries', () => member.state.confState.voters.length > 0);

  const answerTo = (method: MethodDescriptor) =>
    new Promise<object>((resolve, reject) => {
      const call = { raw: null, timeoutMs: 1000 };
      if (method.kind === 'unary') dispatcher.unary(method, method.input.create(), call).then(resolve, reject);
      else dispatcher.stream(method, { send: () => true, end: reject }, call).onMessage(method.input.create());
    }).catch((error) => error);
  const methods = services.flatMap((service) => Object.values<MethodDescriptor>(service.methods));
  const errors = await Promise.all(methods.filter((method) => !isNodeLocal(method)).map(answerTo));
  // Some services exist only on the peer port.
  const texts = errors.filter(({ code }) => code !== StatusCode.UNIMPLEMENTED).map(({ text }) => text);
  expect(new Set(texts)).toEqual(new Set([NO_DATA]));
  expect(texts.length).toBeGreaterThan(50);

  const passes = async (path: string) => (await fetch(learner.clientUrl + path)).ok;
  const probes = ['/livez', '/health?serializable=true', '/readyz/serializable_read'];
  expect(await Promise.all(probes.map(passes))).toEqual([true, false, false]);
  expect(await client.maintenance.status(learner.clientUrl)).toMatchObject({
    header: { memberId: member.id },
    isLearner: true,
  });
  expect(await (await fetch(`${learner.clientUrl}/metrics`)).text()).toMatch(/^etcd_server_is_learner 1$/m);
});
