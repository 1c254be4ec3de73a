/** Says what a failure of the S3 library means for an operator. */
import { BackupError, type BackupErrorCode } from '../backup-error.js';

interface S3Failure {
  readonly name?: string;
  readonly message?: string;
  /** Of the system, if the connection has failed. */
  readonly code?: string;
  readonly $metadata?: { readonly httpStatusCode?: number };
}

const MAX_DETAIL_CHARACTERS = 200;

/** `doing` has the form "write NAME at URL". */
export function explainS3(cause: unknown, doing: string): BackupError {
  const failure = cause as S3Failure;
  const [code, meaning] = meaningOf(failure);
  return new BackupError(code, `cannot ${doing}: ${meaning} (${detailOf(failure)})`, { cause });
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
  if (status === 401 || status === 403) return ['denied', 'the credentials are wrong, or do not permit this'];
  if (status === undefined || status < 300) return ['unavailable', 'the connection has failed'];
  return ['unavailable', `the server has answered with status ${status}`];
}

function detailOf({ name, message = '', code }: S3Failure): string {
  const [line = ''] = (message || code || '').split('\n');
  return (name === 'Error' || name === line ? line : `${name}: ${line}`).slice(0, MAX_DETAIL_CHARACTERS);
}
