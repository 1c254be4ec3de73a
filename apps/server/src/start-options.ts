/** What a program passes to `startServer`. It does for options what `main.ts` does for flags. */

import type { ReplicaSet } from '@understudy/cluster/internal/ladder';
import { ConfigError } from '@understudy/data-dir';
import type { HttpRoute } from '@understudy/rpc-server';
import pino from 'pino';
import { LATE_NETWORK_MS } from './config/address-choice.js';
import { checkOptions } from './config/check-options.js';
import { parseCommandLine } from './config/command-line.js';
import { type Config, resolveOptions } from './config/config.js';
import { configWarnings } from './config/config-warnings.js';
import { findOwnHost } from './config/discovered-hosts.js';
import { optionsOfFlags } from './config/flag-options.js';
import { namingOptions } from './config/option-names.js';
import { type ProcessSettings, processSettings } from './config/process-settings.js';
import type { ServerOptions } from './config/server-options.js';
import type { Environment } from './environment.js';
import type { GenerationOptions } from './generations/options.js';
import { createLogger, type Logger } from './telemetry/logger.js';

const LEVELS = ['debug', 'info', 'warn', 'error'] as const;

/** Gets the fields of a line and its text; an error is in the field `err`. A logger of pino fits, and so does `console`. */
export type ServerLogger = Readonly<Record<(typeof LEVELS)[number], (fields: object, text: string) => void>>;

/** `ServerOptions` are plain data, which JSON can carry to another process. These are the rest. */
export interface StartOptions extends ServerOptions {
  /** Gets the lines of `logLevel` and above. Default: a logger with `logFormat` and `logOutputs`. */
  readonly logger?: ServerLogger;
  /**
   * More paths for the client port, each with the paths beneath it. They are served in every mode, without authentication.
   * A body may have up to `maxRequestBytes`.
   */
  readonly routes?: Readonly<Record<string, HttpRoute>>;
  /** For machines that an orchestrator numbers and scales: the number of voters follows it. */
  readonly replicaSet?: ReplicaSet;
  /** For `@understudy/embedded`; it may change in any release. Needs `bootstrap`, and a peer port that only peers reach. */
  readonly generations?: GenerationOptions;
  /** Disk and network. Default: those of the system. */
  readonly environment?: Environment;
}

/** Checks everything that a program has passed, and opens the log. Throws ConfigError, with the names of flags. */
export async function resolveStart(all: StartOptions): Promise<{ readonly logger: Logger; readonly config: Config }> {
  if (!isRecord(all)) throw new ConfigError('the options must be an object');
  const { logger: given, routes, replicaSet, generations, environment, ...rest } = all;
  if (routes !== undefined && !isRecord(routes)) throw invalidOption('routes', 'must be an object with paths as keys');
  const fault = replicaSet === undefined ? null : faultOfReplicaSet(replicaSet);
  if (fault !== null) throw invalidOption('replicaSet', fault);
  const options = withClusterDir(checkOptions(rest));
  const warnings: string[] = [];
  const terminal = process.stderr.isTTY === true;
  const openLog = ({ name, logLevel, logFormat, logOutputs }: ProcessSettings): Logger => {
    if (given === undefined) return createLogger(name, logLevel, logFormat, logOutputs);
    checkLogger(given, options);
    return loggerTo(given, logLevel);
  };
  let earlyLogger: Logger | undefined;
  const onWait = (text: string): void => {
    earlyLogger ??= openLog(processSettings(options, terminal));
    earlyLogger.warn({ code: 'own-address' }, namingOptions(text));
  };
  // A program cannot cancel the start, so the wait has a limit.
  const hosts = await findOwnHost(options, { patienceMs: LATE_NETWORK_MS, onWait, disk: environment?.disk });
  const config = resolveOptions(options, { terminal, hosts, warn: (text) => warnings.push(`ignored: ${text}`) });
  if (generations !== undefined && config.bootstrap === null) throw invalidOption('generations', 'needs bootstrap');
  const logger = earlyLogger ?? openLog(config);
  void configWarnings(config).then((more) => {
    for (const warning of warnings) logger.warn(namingOptions(warning));
    for (const { code, text } of more) logger.warn({ code }, namingOptions(text));
  });
  return { logger, config };
}

function withClusterDir(options: ServerOptions): ServerOptions {
  if (options.clusterDir === undefined) return options;
  const parsed = parseCommandLine(
    [`--cluster-dir=${options.clusterDir}`, ...(options.drill ? ['--drill'] : [])],
    {},
    '',
  );
  return parsed.kind === 'run' ? { ...optionsOfFlags(parsed.flags), ...options } : options;
}

/** The error for an option that has no flag. */
function invalidOption(option: string, detail: string): ConfigError {
  return new ConfigError(`${option}: ${detail}`, { option, detail });
}

function isRecord(value: unknown): boolean {
  return Object.prototype.toString.call(value) === '[object Object]';
}

function checkLogger(logger: ServerLogger | null, { logFormat, logOutputs }: ServerOptions): void {
  const missing = LEVELS.find((level) => typeof logger?.[level] !== 'function');
  if (missing !== undefined) throw invalidOption('logger', `has no method ${missing}`);
  if ((logFormat ?? logOutputs) !== undefined)
    throw invalidOption('logger', 'cannot be combined with logFormat or logOutputs');
}

/** Hands the lines to `target` as they are, before pino would turn them into text. */
function loggerTo(target: ServerLogger, level: Config['logLevel']): Logger {
  const logMethod: NonNullable<pino.LoggerOptions['hooks']>['logMethod'] = ([first, second], _write, value) => {
    const method = LEVELS.find((name) => pino.levels.values[name] === value) ?? 'error';
    try {
      if (typeof first === 'string') target[method]({}, first);
      else target[method](first as object, second ?? '');
    } catch {
      // A line may be logged in the middle of a step of Raft, which must not be cut short.
    }
  };
  return pino({ level, hooks: { logMethod } }, { write: () => undefined });
}

/** What is wrong with a set that a program has passed; null if nothing is. */
function faultOfReplicaSet(set: ReplicaSet | null): string | null {
  const missing = (['wanted', 'ordinalOf'] as const).find((name) => typeof set?.[name] !== 'function');
  if (missing !== undefined) return `has no method ${missing}`;
  const most = set?.maxVoters;
  if (most == null) return null;
  return Number.isInteger(most) && most >= 1 && most <= 9 ? null : 'maxVoters must be an integer from 1 to 9';
}
