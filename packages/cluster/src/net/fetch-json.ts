/** One HTTP request to another machine, answered in JSON, with limits on bytes, time and redirects. */

import dns from 'node:dns';
import { type IncomingMessage, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import type { LookupFunction } from 'node:net';
import type { Fetched, FetchOptions } from './dial.js';

const MAX_ANSWER_BYTES = 4 * 1024 * 1024;

/** Rejects if there is no answer in time, or if it has status 200 and is not JSON. The message says why. */
export async function fetchAnswer(url: string, options: FetchOptions): Promise<Fetched> {
  const late = new AbortController();
  const startTimer = () => setTimeout(() => late.abort(), options.timeoutMs);
  let timer = startTimer();
  const lookup: LookupFunction = (host, hints, done) => {
    clearTimeout(timer);
    (options.dial.lookup ?? dns.lookup)(host, hints, (...answer) => {
      timer = startTimer();
      done(...answer);
    });
  };
  try {
    return await ask(new URL(url), { ...options, dial: { ...options.dial, lookup } }, late.signal);
  } catch (cause) {
    throw new Error(causeOf(cause as Error, options.timeoutMs) + schemeHint(url, cause as Error), { cause });
  } finally {
    clearTimeout(timer);
  }
}

async function ask(url: URL, options: FetchOptions, signal: AbortSignal): Promise<Fetched> {
  const response = await send(url, options, signal);
  const { statusCode: status = 0, headers } = response;
  const redirectsLeft = options.redirects ?? 0;
  if (status >= 300 && status < 400 && headers.location !== undefined && redirectsLeft > 0) {
    response.resume();
    return ask(new URL(headers.location, url), { ...options, redirects: redirectsLeft - 1 }, signal);
  }
  if (status !== 200) {
    response.resume();
    return { status, headers, json: null };
  }
  const body = await readBounded(response);
  return { status, headers, json: body === null ? null : JSON.parse(body) };
}

function send(
  url: URL,
  { body, method = body === undefined ? 'GET' : 'POST', headers = {}, dial }: FetchOptions,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const { connect, lookup, tls } = dial;
  const agent = (url.protocol === 'https:' && dial.agent) || false;
  return new Promise((resolve, reject) => {
    const options = {
      method,
      headers,
      signal,
      lookup,
      ...(connect === undefined ? { agent } : { createConnection: connect }),
    };
    const request =
      url.protocol === 'https:'
        ? requestHttps(url, { ...options, ...tls }, resolve)
        : requestHttp(url, options, resolve);
    request.on('error', reject);
    request.end(body);
  });
}

/** Null if the body is longer than any cluster's members need. */
async function readBounded(response: IncomingMessage): Promise<string | null> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > MAX_ANSWER_BYTES) return null;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

function causeOf(error: Error, timeoutMs: number): string {
  if (error instanceof AggregateError) return causeOf(error.errors[0], timeoutMs);
  return error.name === 'AbortError' ? `no answer within ${timeoutMs} ms` : error.message;
}

/** A port with TLS closes a plain connection without an answer. */
function schemeHint(url: string, { code }: NodeJS.ErrnoException): string {
  return url.startsWith('http:') && code === 'ECONNRESET' ? ' (if that port uses TLS, write https:// in its URL)' : '';
}
