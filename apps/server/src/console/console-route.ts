/**
 * Serves the web console. Every machine does so itself, in every mode, and never redirects: a browser may not reach the
 * other machines. All links are relative, so a reverse proxy may add a prefix.
 */
import type { HttpAnswer, HttpRequest, HttpRoute } from '@understudy/rpc-server';
import type { Config } from '../config/config.js';
import { originsOf } from '../config/host-names.js';
import { type PageFile, type PageFiles, readPageFiles } from './page-files.js';

type Routes = Readonly<Record<string, HttpRoute>>;

const PATH = '/console';
/** Keeps the header of the policy below what proxies accept. */
const MAX_ORIGINS = 32;
/** What a content policy can name. It has no notation for IPv6 addresses, and other characters would change it. */
const PLAIN_ORIGIN = /^https?:\/\/[a-z0-9.-]+(:\d+)?$/;

/** Adds the console to the routes of a program, unless it is turned off or the program has that path. */
export function withConsole(
  routes: Routes | undefined,
  config: Pick<Config, 'console'>,
  machineUrls: () => readonly string[],
): Routes | undefined {
  return config.console === false ? routes : { [PATH]: consoleRoute(readPageFiles, machineUrls), ...routes };
}

export function consoleRoute(read: () => Promise<PageFiles | null>, machineUrls: () => readonly string[]): HttpRoute {
  let reading: Promise<PageFiles | null> | undefined;
  return async (request) => {
    const { method, path } = request;
    if (method !== 'GET' && method !== 'HEAD') return text(405, 'the console takes GET', { allow: 'GET, HEAD' });
    reading ??= read().catch((error: unknown) => {
      reading = undefined;
      throw error;
    });
    const files = await reading;
    if (files === null) return text(404, 'this build of the server does not contain the files of the console');
    const name = path.slice(PATH.length + 1) || 'index.html';
    const file = files.get(name);
    if (file === undefined) return text(404, '404 page not found');
    if (name !== 'index.html') return asset(file, request);
    const origins = originsOf(machineUrls()).filter((origin) => PLAIN_ORIGIN.test(origin));
    return document(file, path === PATH ? 'console/' : '', origins.slice(0, MAX_ORIGINS));
  };
}

/** The page learns the other machines from the document, so it dials exactly those that its policy allows. */
function document({ type, bytes }: PageFile, folder: string, origins: readonly string[]): HttpAnswer {
  const body = bytes.toString().replaceAll('"./', `"./${folder}`).replace('%MACHINES%', origins.join(' '));
  const sockets = origins.map((origin) => origin.replace('http', 'ws'));
  return { headers: { ...protection(sockets), 'content-type': type, 'cache-control': 'no-store' }, body };
}

function asset({ type, bytes, gzipped, etag }: PageFile, request: HttpRequest): HttpAnswer {
  const headers = {
    ...protection([]),
    'content-type': type,
    'cache-control': 'no-cache',
    etag,
    vary: 'Accept-Encoding',
  };
  if (request.headers['if-none-match'] === etag) return { status: 304, headers };
  const takesGzip = /\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/.test(String(request.headers['accept-encoding']));
  return takesGzip ? { headers: { ...headers, 'content-encoding': 'gzip' }, body: gzipped } : { headers, body: bytes };
}

function protection(sockets: readonly string[]): Record<string, string> {
  const policy = [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    ["connect-src 'self'", ...sockets].join(' '),
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ];
  return {
    'content-security-policy': policy.join('; '),
    'x-frame-options': 'DENY',
    'cross-origin-resource-policy': 'same-origin',
    'referrer-policy': 'same-origin',
  };
}

function text(status: number, line: string, headers: Record<string, string> = {}): HttpAnswer {
  return { status, headers, body: `${line}\n` };
}
