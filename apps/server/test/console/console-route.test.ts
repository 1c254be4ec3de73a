import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { HttpRequest, HttpRoute } from '@understudy/rpc-server';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hostGuard } from '../../src/config/host-names.js';
import { consoleRoute, withConsole } from '../../src/console/console-route.js';
import { readPageFiles } from '../../src/console/page-files.js';

const ask = async (route: HttpRoute, path: string, headers: HttpRequest['headers'] = {}, method = 'GET') =>
  route({ method, path, headers, query: new URLSearchParams(), body: new Uint8Array() });

describe('the route of the console', () => {
  let folder: string;
  const routeWith = (...urls: string[]): HttpRoute =>
    consoleRoute(
      () => readPageFiles(join(folder, 'program')),
      () => urls,
    );

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'console-route-'));
    await mkdir(join(folder, 'console'));
    await writeFile(join(folder, 'console', 'index.html'), '"%MACHINES%" "./console.js"');
    for (const name of ['console.js', 'console.css', 'icon.svg', 'other.txt']) {
      await writeFile(join(folder, 'console', name), name);
    }
  });

  afterAll(() => rm(folder, { recursive: true }));

  it('links its files relative to the address, with and without a slash at its end', async () => {
    expect((await ask(routeWith(), '/console')).body).toBe('"" "./console/console.js"');
    expect((await ask(routeWith(), '/console/')).body).toBe('"" "./console.js"');
  });

  it('names the same machines in the document and in the policy, and none that could change either', async () => {
    const odd = ['unix://a', 'http://a;script-src', 'http://*.b', 'http://a"b', 'http://[::1]:1', 'http://'];
    const { body, headers } = await ask(routeWith('http://n1:2379', 'https://n2/x', ...odd), '/console/');
    expect(body).toContain('"http://n1:2379 https://n2"');
    expect(headers?.['content-security-policy']).toContain("; connect-src 'self' ws://n1:2379 wss://n2;");
  });

  it('compresses a file if the browser takes that, and does not send it twice', async () => {
    const route = routeWith();
    const packed = await ask(route, '/console/console.js', { 'accept-encoding': 'br, gzip' });
    expect(String(gunzipSync(packed.body ?? ''))).toBe('console.js');
    expect(String((await ask(route, '/console/console.js', { 'accept-encoding': 'gzip;q=0' })).body)).toBe(
      'console.js',
    );
    expect((await ask(route, '/console/console.js', { 'if-none-match': packed.headers?.['etag'] })).status).toBe(304);
  });

  it('serves no other file, and no other method', async () => {
    for (const name of ['other.txt', '../console/console.js', 'constructor']) {
      expect((await ask(routeWith(), `/console/${name}`)).status).toBe(404);
    }
    expect((await ask(routeWith(), '/console', {}, 'POST')).status).toBe(405);
  });

  it('says so if the files are not there', async () => {
    const route = consoleRoute(
      () => readPageFiles(join(folder, 'a', 'b')),
      () => [],
    );
    expect(await ask(route, '/console')).toMatchObject({ status: 404, body: expect.stringContaining('this build') });
  });

  it('gives way to the route of a program, and to --console=false', () => {
    const own: HttpRoute = () => ({});
    expect(withConsole({ '/console': own }, { console: true }, () => [])).toEqual({ '/console': own });
    expect(withConsole(undefined, { console: false }, () => [])).toBeUndefined();
  });
});

describe('the origins of other machines', () => {
  const urls = { listenClientUrls: [], advertiseClientUrls: ['http://n1:2379'], listenMetricsUrls: [] };
  const accepts = (origin: string, console = true): boolean =>
    hostGuard({ ...urls, listenClientHttpUrls: [], hostWhitelist: [], corsOrigins: [], console }, () => [
      'https://N2:2379',
      'http://127.0.0.1:2381',
    ]).check('n1:2379', origin).ok;

  it.each(['https://n2:2379', 'http://127.0.0.1:2381', 'http://localhost:2381'])('include %s', (origin) => {
    expect(accepts(origin)).toBe(true);
    expect(accepts(origin, false)).toBe(false);
  });

  it.each(['http://n2:2379', 'https://n2:2380', 'http://localhost.example:2381', 'null'])('exclude %s', (origin) => {
    expect(accepts(origin)).toBe(false);
  });
});
