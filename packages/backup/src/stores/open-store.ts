/** Reads the URL of a store. A message never repeats the URL, which may have a secret in it by mistake. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BackupError } from '../backup-error.js';
import { FileStore } from './file-store.js';
import type { ObjectStore } from './object-store.js';
import { type S3Place, S3Store } from './s3-store.js';

const FORMS = 'write file:///DIRECTORY or s3://BUCKET/PREFIX';
const PARAMETERS = ['endpoint', 'region', 'path-style', 'timeout'];
const NO_CREDENTIALS = 'credentials do not belong in the URL; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY';
const DEFAULT_TIMEOUT = '10s';
/** Other servers than AWS take it, if they have no regions. */
const ANY_REGION = 'us-east-1';

/**
 * `file:///DIRECTORY`, or `s3://BUCKET/PREFIX` with the parameters `endpoint`, `region`, `path-style` and `timeout`.
 * Does no I/O. Throws BackupError `invalid`.
 */
export function openStore(url: string): ObjectStore {
  if (!/^(file|s3):/.test(url)) throw invalid(`it begins with neither file: nor s3:; ${FORMS}`);
  if (!URL.canParse(url)) throw invalid(`it is not a URL; ${FORMS}`);
  const parsed = new URL(url);
  if (parsed.hash !== '') throw invalid('write "#" as %23');
  return parsed.protocol === 'file:' ? new FileStore(directoryOf(url, parsed)) : new S3Store(placeOf(parsed));
}

function directoryOf(text: string, url: URL): string {
  // A parser would take `file:backups` for `/backups`.
  if (url.host !== '' || !text.startsWith('file:/')) throw invalid('the path must be absolute, as in file:///backups');
  if (url.search !== '') throw invalid('file: takes no parameters');
  if (/%2f/i.test(url.pathname) || decoded(url.pathname).includes('\0')) throw invalid('a path has no %2F and no %00');
  return resolve(fileURLToPath(url));
}

function placeOf({ username, password, host: bucket, pathname, searchParams }: URL): S3Place {
  if (username !== '' || password !== '') throw invalid(NO_CREDENTIALS);
  if (!/^[\w.-]+$/.test(bucket)) {
    throw invalid('a bucket must follow s3://; for another server than AWS, add ?endpoint=https://HOST:PORT');
  }
  for (const name of searchParams.keys()) {
    if (!PARAMETERS.includes(name)) {
      throw invalid(`it has no parameter ${JSON.stringify(name.slice(0, 30))}, only ${PARAMETERS.join(', ')}`);
    }
    if (searchParams.getAll(name).length > 1) throw invalid(`${name} is given twice`);
  }
  const given = (name: string): string | undefined => searchParams.get(name) || undefined;
  const endpoint = checkedEndpoint(given('endpoint'));
  const { AWS_REGION, AWS_DEFAULT_REGION } = process.env;
  const region = given('region') || AWS_REGION || AWS_DEFAULT_REGION || (endpoint && ANY_REGION);
  if (region !== undefined && !/^[\w-]+$/.test(region)) throw invalid('region must be a name such as eu-west-1');
  const pathStyle = given('path-style') ?? String(endpoint !== undefined);
  if (pathStyle !== 'true' && pathStyle !== 'false') throw invalid('path-style must be true or false');
  const prefix = decoded(pathname)
    .split('/')
    .flatMap((part) => (part === '' ? [] : `${part}/`))
    .join('');
  const timeoutMs = timeoutOf(given('timeout') ?? DEFAULT_TIMEOUT);
  return { bucket, prefix, endpoint, region, pathStyle: pathStyle === 'true', timeoutMs };
}

function checkedEndpoint(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  if (!/^https?:\/\//.test(text) || !URL.canParse(text))
    throw invalid('endpoint must be a URL such as https://HOST:PORT');
  const { username, password } = new URL(text);
  if (username !== '' || password !== '') throw invalid(NO_CREDENTIALS);
  return text;
}

function timeoutOf(text: string): number {
  const [, count, unit] = /^([1-9]\d{0,2})(ms|s)$/.exec(text) ?? [];
  if (count === undefined) throw invalid('timeout must be from 1ms to 999ms, or from 1s to 999s');
  return Number(count) * (unit === 's' ? 1000 : 1);
}

function decoded(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    throw invalid('write "%" as %25');
  }
}

function invalid(text: string): BackupError {
  return new BackupError('invalid', text);
}
