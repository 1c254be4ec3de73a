// The context of a command: its flags, a printer, and a client that is closed when the command is done.
import { type Client, ClientError } from '@understudy/client';
import { etcdErrorName } from '@understudy/protocol';
import type { Command } from 'commander';
import { CtlError, describeError, ExitCode, exitCodeOf } from './exit-code.js';
import { clientFor, type GlobalFlags, prepareFlags, printerFor, resolveGlobalFlags } from './global-flags.js';
import type { Io } from './io.js';
import { type Question, withOutcome } from './outcome.js';
import type { Printer } from './output/printer.js';

export interface RunContext {
  readonly io: Io;
  /** The command line, without `execWords`. */
  readonly words: readonly string[];
  /** The words after `--` of a `watch`: a program to run. */
  readonly execWords: readonly string[];
  /** Set by a command that has already printed its own failure. */
  exitCode: number;
  /** Set for a command that may change the voters: the what-if that forecasts its outcome. */
  forecast?: () => Question;
}

export interface CommandScope {
  readonly flags: GlobalFlags;
  readonly printer: Printer;
  readonly client: Client;
}

export interface ScopeOptions {
  /** `get` prints values only. */
  readonly valueOnly?: boolean;
  /** The largest answer that the client takes. Default: as large as the protocol allows. */
  readonly maxAnswerBytes?: number | undefined;
  /** An interrupt does not close the client: the command ends by itself, and may have something to release. */
  readonly keepOpen?: boolean;
  /** The command has a second client, so a failed connection need not be to one of `--endpoints`. */
  readonly hasSecondClient?: boolean;
  /** Resolves with the endpoints for the client, in place of those of the flags. */
  readonly chooseEndpoints?: (flags: GlobalFlags) => Promise<readonly string[]>;
}

/** Runs a command's body with its client, and closes it. */
export async function withClient(
  context: RunContext,
  command: Command,
  body: (scope: CommandScope) => Promise<void>,
  { valueOnly = false, maxAnswerBytes, keepOpen = false, hasSecondClient = false, chooseEndpoints }: ScopeOptions = {},
): Promise<void> {
  const resolved = resolveGlobalFlags(command, context.io.env);
  const printer = printerFor(resolved, context.io, valueOnly);
  const prepared = await prepareFlags(resolved, context.io);
  const flags = { ...prepared, endpoints: (await chooseEndpoints?.(prepared)) ?? prepared.endpoints };
  const client = clientFor(
    flags,
    flags.endpoints,
    maxAnswerBytes === undefined ? {} : { maxFrameBytes: maxAnswerBytes },
  );
  const { interrupted } = context.io;
  // Calls in progress fail; watches and keep-alives end without an error.
  const interrupt = (): void => void client.close();
  if (!keepOpen) interrupted.addEventListener('abort', interrupt, { once: true });
  try {
    const run = () => body({ flags, printer, client });
    await (context.forecast ? withOutcome({ client, io: context.io }, context.forecast, run) : run());
  } catch (error) {
    if (!hasSecondClient && neverConnected(error)) throw namingEndpoints(error, flags);
    if (
      !hasSecondClient &&
      flags.passwordFile &&
      error instanceof ClientError &&
      etcdErrorName(error.message) === 'authFailed'
    ) {
      const advice = `root's password is no longer the one in ${flags.passwordFile}; write the current one into that file, or give --user root. If it is lost, restart one voter with --initial-root-password-file and --reset-root-password`;
      throw new CtlError(exitCodeOf(error), `${error.message} (${advice})`, { cause: error });
    }
    if (flags.isPasswordWithheld && error instanceof ClientError && etcdErrorName(error.message) === 'userEmpty') {
      const advice = `the folder's password goes only to a verified server; use https endpoints without --insecure-skip-tls-verify, or give --user`;
      throw new CtlError(exitCodeOf(error), `${error.message} (${advice})`, { cause: error });
    }
    throw await explained(error, client, context.io);
  } finally {
    interrupted.removeEventListener('abort', interrupt);
    await client.close();
  }
}

function neverConnected(error: unknown): boolean {
  if (error instanceof CtlError) return neverConnected(error.cause);
  return error instanceof ClientError && error.waitedFor === 'connection';
}

function namingEndpoints(error: unknown, { endpoints, hasEndpoints, clusterDir }: GlobalFlags): CtlError {
  const advice =
    clusterDir !== undefined && !hasEndpoints
      ? `check that all voters are running, that the folder "${clusterDir}" is a current copy of theirs and not that of another cluster, and that its list "machines" names one of them (now ${endpoints.join()})`
      : `check that the servers are running, and check --endpoints (now ${endpoints.join()})`;
  const text = `${describeError(error)}; ${isOutOfDate(error) ? CHECK_CLOCKS : advice}`;
  return new CtlError(exitCodeOf(error), text, { cause: error });
}

const CHECK_CLOCKS = "check the clocks of this machine and of the servers, and the dates of the servers' certificates";

/** Whether the cause is a certificate that is not valid now, by this machine's clock. */
function isOutOfDate(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const { code, cause } = error as NodeJS.ErrnoException;
  return code === 'CERT_NOT_YET_VALID' || code === 'CERT_HAS_EXPIRED' || isOutOfDate(cause);
}

const DIAGNOSIS_MS = 500;

/** The error with what to do, if the member that was asked is up and not to blame. */
async function explained(error: unknown, client: Client, io: Io): Promise<unknown> {
  if (!(error instanceof ClientError) || error.endpoint === undefined) return error;
  const { endpoint, message, waitedFor } = error;
  const told = (text: string): CtlError => new CtlError(ExitCode.error, text, { cause: error });
  if (etcdErrorName(message) === 'notSupportedForLearner') {
    return told(`${message} (${endpoint} is a learner, and no voter was reached; name one in --endpoints)`);
  }
  // Scripts compare etcd's text.
  if (etcdErrorName(message) === 'noLeader' && io.columns !== undefined) return told(`${message} (see "ctl status")`);
  if (waitedFor !== 'answer') return error;
  const status = await client.maintenance.status(endpoint, { timeoutMs: DIAGNOSIS_MS }).catch(() => undefined);
  if (status === undefined) return error;
  const state = status.leader === 0 ? 'has no leader' : 'did not finish the call in time';
  return told(`context deadline exceeded (${endpoint} is up, but ${state}; see "ctl status")`);
}
