// Decides whether a failed test run is retried. A stalled machine can make an end-to-end test time out without a defect.
// Every other failure is final: a rare bug would pass a second run.
import type { FileReport, ReportedError, RunReport } from './run-reporter.js';

/** More timeouts than this are not a coincidence. */
const MAX_RETRIED_FILES = 3;
const GRPC_DEADLINE_EXCEEDED = 4;
/** Vitest gives its own timeouts neither a type nor a code. */
const VITEST_TIMEOUT = /^(Test|Hook) timed out in \d+ms\./;

/** The files to run once more; empty if any failure of the run is final. */
export function filesToRetry({ files, complete }: RunReport): readonly FileReport[] {
  const failed = files.filter((file) => file.failed > 0);
  return complete && failed.length <= MAX_RETRIED_FILES && failed.every(isRetryable) ? failed : [];
}

function isRetryable({ project, failures }: FileReport): boolean {
  return project === 'e2e' && failures.every(({ errors }) => errors.length > 0 && errors.every(isTimeout));
}

function isTimeout(error: ReportedError): boolean {
  const { name, code, message, cause } = error;
  if (hasFailedAssertion(error)) return false;
  if (name === 'AbortError') return cause !== undefined && isTimeout(cause);
  if (name === 'TimeoutError' || VITEST_TIMEOUT.test(message)) return true;
  return code === 'DEADLINE_EXCEEDED' || code === GRPC_DEADLINE_EXCEEDED || code === 'ETIMEDOUT';
}

function hasFailedAssertion({ name, cause }: ReportedError): boolean {
  return name === 'AssertionError' || (cause !== undefined && hasFailedAssertion(cause));
}
