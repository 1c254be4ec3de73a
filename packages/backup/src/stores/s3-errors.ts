/** Says what a failure of the S3 library means for an operator. */
import { BackupError, type BackupErrorCode } from '../backup-error.js';
import { ObjectLockedError } from './object-store.js';

interface S3Failure {
  readonly name?: string;
  readonly message?: string;
  /** Of the system, if the connection has failed. */
  readonly code?: string;
  readonly $metadata?: { readonly httpStatusCode?: number };
}

const MAX_DETAIL_CHARACTERS = 200;
const CHECK_ENDPOINT = 'check the endpoint, which must not include the bucket, and any proxy or gateway';
/** S3 has no error code for a lock, so each server has its own words. */
const LOCKED = /object ?lock|\bWORM\b|retention ?policy|legal hold|immutab/i;
/** These come with status 400. */
const STALE_TOKEN = /^(ExpiredToken|InvalidToken|TokenRefreshRequired)/;

/** A response that no S3 server gives to this request. */
export class BadResponse extends Error {
  /** The SDK appends hints for programmers to `message`. */
  constructor(readonly reason: string) {
    super(reason);
  }
}

/** `doing` has the form "write NAME at URL". */
export function explainS3(cause: unknown, doing: string): BackupError {
  if (cause instanceof BadResponse) {
    return new BackupError('unavailable', `cannot ${doing}: ${cause.reason}; ${CHECK_ENDPOINT}`, { cause });
  }
  const failure = cause as S3Failure;
  const text = (meaning: string): string => `cannot ${doing}: ${meaning} (${detailOf(failure)})`;
  if (isLocked(failure)) return new ObjectLockedError(text('the object is locked'), { cause });
  const [code, meaning] = meaningOf(failure);
  return new BackupError(code, text(meaning), { cause });
}

function isLocked({ name, message = '', $metadata }: S3Failure): boolean {
  const status = $metadata?.httpStatusCode ?? 0;
  // A missing permission is reported with the names of role and bucket, which may contain any word.
  return status >= 400 && status < 500 && LOCKED.test(`${name} ${message.replaceAll(/arn:\S+/g, '')}`);
}

function meaningOf({ name = '', message = '', $metadata }: S3Failure): [BackupErrorCode, string] {
  const status = $metadata?.httpStatusCode;
  if (name === 'CredentialsProviderError') {
    return ['denied', 'there are no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give a role'];
  }
  if (message === 'Region is missing') return ['invalid', 'add ?region=NAME to the URL, or set AWS_REGION'];
  if (name === 'NoSuchBucket') return ['unavailable', 'the bucket does not exist'];
  if (name === 'NoSuchKey') return ['not-found', 'there is no such object'];
  // Some servers send this with the status 403.
  if (status === 507 || /quota|storagefull|insufficientstorage/i.test(name)) return ['full', 'the bucket is full'];
  if (name === 'RequestTimeTooSkewed') return ['denied', "this machine's clock differs from the server's"];
  if (STALE_TOKEN.test(name)) return ['denied', 'the session token has expired or is invalid'];
  if (status === 407) return ['denied', 'the proxy needs a valid user and password in its URL'];
  if (status === 401 || status === 403) return ['denied', 'the credentials are wrong, or do not permit this'];
  if (status === undefined || status < 300) return ['unavailable', 'the connection has failed'];
  return [status === 405 ? 'denied' : 'unavailable', `the server has answered with status ${status}`];
}

function detailOf({ name, message = '', code }: S3Failure): string {
  const [line = ''] = (message || code || '').split('\n');
  return (name === 'Error' || name === line ? line : `${name}: ${line}`).slice(0, MAX_DETAIL_CHARACTERS);
}
