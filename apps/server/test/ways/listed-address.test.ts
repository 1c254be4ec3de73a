/** A client may know the address of a machine in any role. That machine serves it, or makes its library try another. */
import { etcdErrors, StatusCode } from '@understudy/protocol';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { base64 } from '../json-call.js';
import { Api } from './api.js';
import { Port } from './port.js';
import { type Json, PROTOCOLS, type Protocol } from './protocols.js';
import { put, usersAt } from './users.js';
import { ADDED_ROLES, type AddedRole, ROLES, type Role, Way } from './way.js';

const STEPS = ['login', 'lease', 'renewal', 'write', 'watch'] as const;
type Step = (typeof STEPS)[number];

/** The steps that a role sends on to another member. It serves all others. */
const SENT_ON: Partial<Record<Role | AddedRole, readonly Step[]>> = {
  'manual learner': STEPS,
  reader: ['lease', 'renewal', 'write'],
};

/** Every library moves on after UNAVAILABLE. Those for gRPC and ours also know a learner's refusal of a unary call. */
function outcomeOf(answer: Json, step: Step, protocol: Protocol): string {
  if (!('error' in answer)) return 'served';
  const { code, text } = etcdErrors.notSupportedForLearner;
  const knowsLearners = protocol !== 'JSON' && step !== 'renewal' && step !== 'watch';
  const isExpected = answer['error'] === text && answer['code'] === (knowsLearners ? code : StatusCode.UNAVAILABLE);
  return isExpected ? 'sent on' : JSON.stringify(answer);
}

/** Takes each step at `api`. If that does not serve the step, takes it at `voter`, as a library would. */
async function takeSteps(api: Api, voter: Api, hasLogin: boolean): Promise<Partial<Record<Step, string>>> {
  const outcomes: Partial<Record<Step, string>> = {};
  let token: string | undefined;
  async function take(step: Step, path: string, request: object) {
    for (const at of [api, voter]) {
      const call = at.open(path, request, { token });
      const answer = await call.next();
      outcomes[step] ??= outcomeOf(answer, step, api.protocol);
      if (!('error' in answer)) return { call, answer };
    }
    return expect.fail(`no machine serves the ${step}`);
  }
  if (hasLogin) {
    const { answer } = await take('login', 'auth/authenticate', { name: 'u', password: 'pw-u' });
    token = answer['token'] as string;
  }
  const { ID } = (await take('lease', 'lease/grant', { TTL: 60 })).answer;
  expect((await take('renewal', 'lease/keepalive', { ID })).answer).toMatchObject({ ID, TTL: '60' });
  const { header } = (await take('write', 'kv/put', put('k', { lease: ID }))).answer;
  const from = { key: base64('k'), start_revision: (header as Json)['revision'] };
  const watch = await take('watch', 'watch', { create_request: from });
  expect(await watch.call.next()).toMatchObject({ events: [{ kv: { key: base64('k'), lease: ID } }] });
  return outcomes;
}

describe.each([...ROLES, ...(Object.keys(ADDED_ROLES) as AddedRole[])])('a client at a %s', (role) => {
  const way = new Way(role, false);
  const leader = new Port();
  const voter = new Api(leader, 'gRPC');
  const apis = PROTOCOLS.map((protocol) => new Api(way, protocol));

  beforeAll(async () => {
    await way.start(['--standby-mode=auto']);
    leader.url = way.leader.clientUrl;
  });
  afterEach(() => {
    for (const api of [voter, ...apis]) api.disconnect();
  });
  afterAll(() => way.end());

  describe.each([
    ['without a login', false],
    ['with a login', true],
  ])('%s', (_, hasLogin) => {
    beforeAll(async () => {
      if (hasLogin) await usersAt(voter, way).begin();
    });

    it.each(apis)('is served or sent on over $protocol', async (api) => {
      if (role === 'standby' && api.protocol === 'JSON' && !hasLogin) {
        const { status, headers } = await way.http('/v3/kv/put', JSON.stringify(put('k')));
        expect([status, headers.location]).toEqual([307, `${leader.url}/v3/kv/put`]);
        return;
      }
      const expected = STEPS.filter((step) => hasLogin || step !== 'login').map((step) => [
        step,
        SENT_ON[role]?.includes(step) ? 'sent on' : 'served',
      ]);
      expect(await takeSteps(api, voter, hasLogin)).toEqual(Object.fromEntries(expected));
    });
  });
});
