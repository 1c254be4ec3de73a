// As much of S3 as backups use, in memory, with pages of two names. A test can answer requests in its place.
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { onTestFinished, vi } from 'vitest';
import { type Archive, openStore } from '../src/index.js';

const PAGE = 2;

/** Returns true if it has taken the request. */
export type Fault = (request: IncomingMessage, response: ServerResponse) => boolean;

export function refuse(response: ServerResponse, status: number, code: string): true {
  response.writeHead(status).end(`<Error><Code>${code}</Code><Message>refused</Message></Error>`);
  return true;
}

export class S3Server {
  readonly objects = new Map<string, Buffer>();
  /** The parts of unfinished uploads, by key. */
  readonly uploads = new Map<string, Buffer[]>();
  fault: Fault = () => false;

  /** It ends with the test. The library gets its credentials from the environment, and asks no other host. */
  static async start(parameters = ''): Promise<{ s3: S3Server; archive: Archive }> {
    const s3 = new S3Server();
    const server = createServer((request, response) => {
      if (!s3.fault(request, response)) s3.#answer(request, response).catch(() => response.destroy());
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    vi.stubEnv('AWS_ACCESS_KEY_ID', 'tester').stubEnv('AWS_SECRET_ACCESS_KEY', 'secret');
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true').stubEnv('AWS_PROFILE', undefined).stubEnv('AWS_MAX_ATTEMPTS', '1');
    vi.stubEnv('no_proxy', '*');
    const { port } = server.address() as AddressInfo;
    const store = openStore(`s3://bucket/a prefix?endpoint=http://127.0.0.1:${port}${parameters}`);
    onTestFinished(() => {
      vi.unstubAllEnvs();
      store.close();
      server.close().closeAllConnections();
    });
    return { s3, archive: { store } };
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const { pathname, searchParams: query } = new URL(request.url ?? '', 'http://s3');
    const key = decodeURIComponent(pathname).replace(/^\/bucket\/?/, '');
    const body = await buffer(request);
    const parts = this.uploads.get(key) ?? [];
    switch (`${request.method}${query.has('uploadId') ? ' part' : ''}`) {
      case 'GET':
        if (key === '') return response.end(query.has('uploads') ? '<Result></Result>' : this.#page(query));
        return this.objects.has(key) ? response.end(this.objects.get(key)) : refuse(response, 404, 'NoSuchKey');
      case 'PUT':
        this.objects.set(key, body);
        return response.end();
      case 'POST':
        this.uploads.set(key, []);
        return response.end('<Result><UploadId>1</UploadId></Result>');
      case 'PUT part':
        parts[Number(query.get('partNumber')) - 1] = body;
        return response.setHeader('etag', '"1"').end();
      case 'POST part':
        this.objects.set(key, Buffer.concat(parts));
        this.uploads.delete(key);
        return response.end('<Result></Result>');
      default:
        (query.has('uploadId') ? this.uploads : this.objects).delete(key);
        return response.writeHead(204).end();
    }
  }

  #page(query: URLSearchParams): string {
    const after = query.get('continuation-token') ?? query.get('start-after') ?? '';
    const keys = [...this.objects.keys()].filter((key) => key.startsWith(query.get('prefix') ?? '') && key > after);
    const page = keys.sort().slice(0, PAGE);
    const rows = page.map(
      (key) => `<Contents><Key>${key}</Key><Size>${this.objects.get(key)?.length}</Size></Contents>`,
    );
    const next = `<IsTruncated>true</IsTruncated><NextContinuationToken>${page.at(-1)}</NextContinuationToken>`;
    return `<ListBucketResult>${rows.join('')}${keys.length > PAGE ? next : ''}</ListBucketResult>`;
  }
}
