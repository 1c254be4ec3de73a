/**
 * The program: parses the flags and runs a server until it is stopped. Exit codes: 0 after a clean stop, and for a
 * member that was removed; 1 after any error, and for a voter that could not hand over; 78 if `check` finds a fault.
 * An unusable configuration is reported in one line on stderr.
 */

import { ConfigError } from '@understudy/data-dir';
import { refuseRunningRestore } from '@understudy/data-dir/internal';
import { CHECK_FAILED } from '@understudy/data-dir/internal/cluster-dir';
import { refuseForgottenFolder } from './bootstrap/cluster-dir-checks.js';
import { refuseOpenCopy } from './bootstrap/drill-checks.js';
import { refuseNestedData } from './bootstrap/nested-data.js';
import { checkSettings } from './check-settings.js';
import { type ParsedCommandLine, type ParsedFlags, parseOwnCommandLine } from './config/command-line.js';
import { resolveConfig } from './config/config.js';
import { configWarnings } from './config/config-warnings.js';
import { type DiscoveredHosts, findOwnHost } from './config/discovered-hosts.js';
import { namingVariables, TRACE_VARIABLE } from './config/environment.js';
import { optionsOfFlags } from './config/flag-options.js';
import { refuseForgottenData } from './config/forgotten-directory.js';
import { processSettings } from './config/process-settings.js';
import { notifyReady } from './process/notify-ready.js';
import type { StopListener } from './process/stop-signals.js';
import { reportEnd } from './report-end.js';
import { RemovedError } from './running-server.js';
import { startServer } from './start-server.js';
import { isJournal, withPriority } from './telemetry/journal.js';
import { writeLogFilesInBackground } from './telemetry/log-file.js';
import { createLogger, type Logger } from './telemetry/logger.js';
import { readSourceMapsInBackground, withSourceLines } from './telemetry/source-lines.js';
import { VERSION_TEXT } from './version.js';

export interface Launcher {
  /** Replaces the listener of SIGTERM and SIGINT. */
  readonly onStopSignal: (listener: StopListener) => void;
  /** Called when ports and data are open. */
  readonly onStarted: () => void;
}

type RunCommand = ParsedCommandLine & { kind: 'run' };

async function withFlags(args: readonly string[], work: (parsed: RunCommand) => Promise<number>): Promise<number> {
  const parsed = parseOwnCommandLine(args, process.env, VERSION_TEXT);
  if (parsed.kind === 'done') return parsed.exitCode;
  return work(parsed).catch((error: unknown) => {
    throw error instanceof ConfigError ? namingVariables(error, parsed.etcdVariables) : error;
  });
}

async function check({ flags }: RunCommand): Promise<number> {
  await checkSettings(flags);
  return 0;
}

async function run(parsed: RunCommand, { onStopSignal, onStarted }: Launcher): Promise<number> {
  const terminal = process.stderr.isTTY === true;
  const config = resolveConfig(parsed.flags, terminal, await awaitOwnHost(parsed.flags, terminal));
  await refuseForgottenData(parsed.etcdVariables, config);
  await refuseForgottenFolder(config);
  await refuseOpenCopy(config, parsed.flags.text('backup-key-file'));
  await refuseRunningRestore(config.dataDir);
  await refuseNestedData(config.dataDir);
  const logger = createLogger(config.name, config.logLevel, config.logFormat, config.logOutputs);
  if (parsed.unknownVariables.length > 0) {
    logger.warn({ variables: parsed.unknownVariables }, 'unrecognized environment variables');
  }
  if (parsed.etcdVariables.length > 0) {
    logger.info({ variables: parsed.etcdVariables }, "flags were set by etcd's environment variables");
  }
  for (const reason of parsed.ignored) logger.warn(`ignored: ${reason}`);
  void configWarnings(config).then((warnings) => {
    for (const { code, text } of warnings) logger.warn({ code }, text);
  });
  // The process still exits; this puts the reason in the log.
  process.on('uncaughtExceptionMonitor', (error) => {
    // Node prints it too.
    if (error instanceof Error) Reflect.set(error, 'stack', withSourceLines(error.stack ?? ''));
    logger.fatal({ err: error }, 'uncaught exception');
  });
  onStopSignal((signal) => {
    logger.info({ signal }, 'stopping during startup');
    process.exit(0);
  });
  const server = await startServer({ logger }, config);
  onStarted();
  let stopping = false;
  onStopSignal((signal) => {
    if (stopping) {
      logger.warn({ signal }, 'stopping at once');
      process.exit(1);
    }
    stopping = true;
    logger.info({ signal }, 'stopping');
    void server.stop();
  });
  void server.joined.then(() => {
    // Scripts and test containers made for etcd wait for this text.
    logger.info('ready to serve client requests');
    notifyReady(logger, process.env);
  });
  return reportEnd(await withoutBlockingLog(server.ended), config.dataDir, logger);
}

/** A stop signal ends the wait. systemd's watchdog does not run yet. */
function awaitOwnHost(flags: ParsedFlags, terminal: boolean): Promise<DiscoveredHosts> {
  const options = optionsOfFlags(flags);
  let logger: Logger | undefined;
  const onWait = (text: string): void => {
    const { name, logLevel, logFormat, logOutputs } = processSettings(options, terminal);
    logger ??= createLogger(name, logLevel, logFormat, logOutputs);
    logger.warn({ code: 'own-address' }, text);
  };
  return findOwnHost(options, { patienceMs: Number.POSITIVE_INFINITY, onWait });
}

/** Keeps the log off the event loop until `ended` settles, or the process crashes. */
function withoutBlockingLog<End>(ended: Promise<End>): Promise<End> {
  const ends = [writeLogFilesInBackground(), readSourceMapsInBackground()];
  const end = (): void => {
    for (const one of ends) one();
  };
  process.prependListener('uncaughtExceptionMonitor', end);
  return ended.finally(end);
}

/** Resolves with the exit code. */
export async function main(launcher: Launcher): Promise<number> {
  const args = process.argv.slice(2);
  const isCheck = args[0] === 'check';
  try {
    return await (isCheck ? withFlags(args.slice(1), check) : withFlags(args, (parsed) => run(parsed, launcher)));
  } catch (error) {
    const text = error instanceof Error ? error.message : String(error);
    const line = `understudy: ${text}\n`;
    process.stderr.write(isJournal('stderr') ? withPriority('error', line) : line);
    if (!(error instanceof ConfigError) && error instanceof Error && process.env[TRACE_VARIABLE] !== undefined) {
      process.stderr.write(`${withSourceLines(error.stack ?? '')}\n`);
    }
    if (isCheck) return CHECK_FAILED;
    return error instanceof RemovedError ? 0 : 1;
  }
}
