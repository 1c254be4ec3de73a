import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2';
import { setImmediate } from 'node:timers/promises';
import { encodeGrpcMessage, PutRequest, WatchCreateRequest, WatchRequest, WatchService } from '@understudy/protocol';
import { openCall } from '../../../../packages/rpc-server/test/raw-http2.js';

export const bytes = (text: string): Uint8Array => Buffer.from(text);
export const putRequest = (key: string, value = ''): PutRequest =>
  PutRequest.create({ key: bytes(key), value: bytes(value) });

export function goawayOf(from: ClientHttp2Session): Promise<{ code: number; text: string }> {
  return new Promise((resolve) => {
    from.once('goaway', (code, _last, data) => resolve({ code, text: String(data ?? '') }));
  });
}

export function openWatch(session: ClientHttp2Session, key: string, headers = {}): ClientHttp2Stream {
  const stream = openCall(session, WatchService.methods.watch, headers);
  const createRequest = WatchCreateRequest.create({ key: bytes(key) });
  stream.write(encodeGrpcMessage(WatchRequest, WatchRequest.create({ createRequest })));
  return stream;
}

/** Node can corrupt its heap if a session with open streams is destroyed while it handles a frame. */
export async function destroy(session: ClientHttp2Session): Promise<void> {
  await setImmediate();
  session.destroy();
}
