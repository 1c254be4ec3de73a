import { once } from 'node:events';
import { connect } from 'node:http2';
import { AuthenticateRequest, AuthService, encodeGrpcMessage, etcdErrors, RpcError } from '@understudy/protocol';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openWay, WAYS } from './ways.js';

describe.each(WAYS)('a gRPC login at a %s port', (way) => {
  async function answerTo(name: keyof typeof etcdErrors, headers: object = {}) {
    const { url } = await openWay(way, { unary: () => Promise.reject(RpcError.from(etcdErrors[name])) });
    const session = connect(url);
    onTestFinished(() => session.destroy());
    const { path } = AuthService.methods.authenticate;
    const call = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...headers });
    call.end(encodeGrpcMessage(AuthenticateRequest, AuthenticateRequest.create({ name: 'root' })));
    const [answer] = await once(call, 'response');
    return { code: Number(answer['grpc-status']), text: decodeURIComponent(answer['grpc-message']) };
  }

  it.each(['stopped', 'leaderChanged', 'timeout', 'noLeader'] as const)(
    "that fails with %s has a text at which etcd's Go client keeps its watches",
    async (name) => {
      const { code, text } = etcdErrors[name];
      expect(await answerTo(name)).toEqual({
        code,
        text: `understudy: the login has failed, and may be retried: ${text}`,
      });
    },
  );

  it("keeps etcd's text for a wrong password, and for a caller that requires a leader", async () => {
    expect((await answerTo('authFailed')).text).toBe(etcdErrors.authFailed.text);
    expect((await answerTo('noLeader', { hasleader: 'true' })).text).toBe(etcdErrors.noLeader.text);
  });
});
