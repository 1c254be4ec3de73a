import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { openRestore, openStore } from '../src/index.js';
import { ObjectLockedError } from '../src/stores/object-store.js';
import { scratch } from './member.js';
import { refuse, S3Server } from './s3-server.js';

const listing = (content: string): string => `<ListBucketResult>${content}</ListBucketResult>`;
const TRUNCATED = '<IsTruncated>true</IsTruncated>';

test.each([
  ['NoSuchKey', 404, '<Error><Code>NoSuchKey</Code></Error>'],
  ['a web page', 200, '<html><body>Back soon</body></html>'],
  ['an empty response', 200, ''],
  ['an error with status 200', 200, '<Error><Code>InternalError</Code></Error>'],
  ['a list of buckets', 200, '<ListAllMyBucketsResult></ListAllMyBucketsResult>'],
  ['half a listing', 200, '<ListBucketResult><IsTruncated>false</IsTruncated>'],
  ['a listing without its next page', 200, listing(TRUNCATED)],
  ['a listing in a loop', 200, listing(`${TRUNCATED}<NextContinuationToken>1</NextContinuationToken>`)],
  ['a listing without its entries', 200, listing('<KeyCount>3</KeyCount>')],
  ['a listing of another prefix', 200, listing('<Contents><Key>other</Key><Size>1</Size></Contents>')],
])('%s does not mean "no backups"', async (_, status, body) => {
  const { s3, archive } = await S3Server.start();
  await expect(openRestore(archive)).rejects.toMatchObject({ code: 'not-found' });
  s3.fault = (_request, response) => response.writeHead(status).end(body).writableEnded;
  await expect(openRestore(archive)).rejects.toMatchObject({ code: 'unavailable' });
});

test('a web page in place of an object is a failure of the store, not damage', async () => {
  const { s3, archive } = await S3Server.start();
  s3.fault = (_, response) => response.setHeader('content-type', 'text/html').end('<html/>').writableEnded;
  await expect(buffer(archive.store.get('a'))).rejects.toMatchObject({ code: 'unavailable' });
});

test.each([
  [409, 'ObjectLockedByBucketPolicy', true],
  [403, 'RetentionPolicyNotMet', true],
  [403, 'AccessDenied', false],
])('%d %s is a lock: %s', async (status, code, isLock) => {
  const { s3, archive } = await S3Server.start();
  s3.fault = (_, response) => refuse(response, status, code);
  const error = await archive.store.delete('a').catch((cause) => cause);
  expect([error.code, error instanceof ObjectLockedError]).toEqual(['denied', isLock]);
});

test.each([
  [403, 'InvalidAccessKeyId'],
  [400, 'ExpiredToken'],
])('after %d %s, a request is retried with the rotated credentials', async (status, code) => {
  const { s3, archive } = await S3Server.start();
  const file = join(await scratch(), 'credentials');
  vi.stubEnv('AWS_ACCESS_KEY_ID', undefined).stubEnv('AWS_SHARED_CREDENTIALS_FILE', file);
  vi.stubEnv('AWS_CONFIG_FILE', `${file}.absent`);
  for (const key of ['first', 'second']) {
    await writeFile(file, `[default]\naws_access_key_id=${key}\naws_secret_access_key=secret\n`);
    s3.fault = ({ headers }, to) => !headers.authorization?.includes(`=${key}/`) && refuse(to, status, code);
    expect(await archive.store.list('full', '')).toEqual([]);
  }
});

describe('a download that breaks off', () => {
  const bytes = randomBytes(30_000);

  /** Each response breaks off when 10,000 more bytes have arrived. */
  async function download({ hasRanges = true, etagAt = (_offset: number) => '"1"' }) {
    const { s3, archive } = await S3Server.start();
    const offsets: number[] = [];
    let breakOff = (): unknown => undefined;
    s3.fault = ({ headers }, response) => {
      const offset = Number(/\d+/.exec(headers.range ?? '0'));
      const from = hasRanges ? offset : 0;
      offsets.push(offset);
      if (from > 0) response.setHeader('content-range', `bytes ${from}-29999/30000`);
      response.writeHead(from > 0 ? 206 : 200, { etag: etagAt(offset), 'content-length': bytes.length - from });
      response.write(bytes.subarray(from, offset + 10_000));
      breakOff = () => response.destroy();
      return true;
    };
    let received = Buffer.alloc(0);
    for await (const chunk of archive.store.get('a')) {
      received = Buffer.concat([received, chunk]);
      if (received.length % 10_000 === 0) breakOff();
    }
    return { offsets, isEqual: received.equals(bytes) };
  }

  test.each([true, false])('resumes; the server supports ranges: %s', async (hasRanges) => {
    expect(await download({ hasRanges })).toEqual({ offsets: [0, 10_000, 20_000], isEqual: true });
  });

  test('does not continue with another version', async () => {
    await expect(download({ etagAt: (offset) => `"${offset}"` })).rejects.toThrow('another version');
  });
});

describe('a proxy', () => {
  /** It answers every request with an empty listing, and refuses tunnels. */
  async function startProxy(variable: string) {
    const targets: unknown[] = [];
    const proxy = createServer(({ url }, response) => {
      targets.push(url);
      response.end(listing(''));
    }).on('connect', ({ url }, socket) => {
      targets.push(url);
      socket.end('HTTP/1.1 407 Refused\r\ncontent-length: 0\r\n\r\n');
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => proxy.close().closeAllConnections());
    const host = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    vi.stubEnv(variable.toLowerCase(), undefined).stubEnv(variable, `http://user:hidden@${host}`);
    vi.stubEnv('no_proxy', undefined).stubEnv('NO_PROXY', undefined);
    return { targets, host };
  }

  test('gets every request, unless NO_PROXY names the host', async () => {
    const { store } = (await S3Server.start()).archive;
    const { targets } = await startProxy('HTTP_PROXY');
    for (const exempt of ['', 'other', 'other,127.0.0.1']) {
      vi.stubEnv('NO_PROXY', exempt);
      await store.list('full', '');
    }
    expect(targets).toEqual(Array(2).fill(expect.stringMatching(/^http:\/\/127.0.0.1:\d+\/bucket/)));
  });

  test('is asked for a tunnel for HTTPS, and is named in a failure without its password', async () => {
    await S3Server.start();
    const { targets, host } = await startProxy('HTTPS_PROXY');
    const store = openStore(`s3://bucket?endpoint=https://${host}`);
    onTestFinished(() => store.close());
    await expect(store.list('full', '')).rejects.toThrow(`through the proxy ${host}: the proxy needs a valid user`);
    expect(targets).toContain(host);
  });
});
