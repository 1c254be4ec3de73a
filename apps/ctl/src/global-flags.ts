// The flags that every command takes, and the client and printer that follow from them. For a flag that is not given,
// the environment is read: UNDERSTUDYCTL_<FLAG>, then ETCDCTL_<FLAG>, so that a shell set up for etcdctl works
// unchanged. Beside a cluster folder, etcdctl's variables for the server or the login are refused: either may be meant.

import { Client, type ClientOptions, type Credentials, type TlsOptions } from '@understudy/client';
import { parseLongDuration } from '@understudy/membership';
import { readCertificates, readKeyPair, type TextFileError } from '@understudy/text-files';
import { type Command, Option } from 'commander';
import { discoverEndpoints, withScheme } from './client-endpoints.js';
import { withClusterDir } from './cluster-dir/connection.js';
import { badArgs, CtlError, ExitCode } from './exit-code.js';
import { type Io, lineWriter } from './io.js';
import { sizeFlag } from './number-argument.js';
import { createPrinter, FORMATS } from './output/formats.js';
import { pieceWriter } from './output/piece-writer.js';
import type { Printer } from './output/printer.js';
import { askPassword } from './password.js';
import { checkedPath } from './path-argument.js';

interface RawFlags {
  endpoints?: string[];
  writeOut?: string;
  hex?: boolean;
  dialTimeout?: string;
  commandTimeout?: string;
  keepaliveTime?: string;
  keepaliveTimeout?: string;
  debug?: boolean;
  discoverySrv?: string;
  discoverySrvName?: string;
  insecureDiscovery?: boolean;
  insecureTransport?: boolean;
  cacert?: string;
  cert?: string;
  key?: string;
  insecureSkipTlsVerify?: boolean;
  user?: string;
  password?: string | boolean;
  authJwtToken?: string;
  maxRequestBytes?: string;
}

export interface GlobalFlags {
  readonly endpoints: readonly string[];
  /** False if `endpoints` is a default. */
  readonly hasEndpoints: boolean;
  readonly clusterDir: string | undefined;
  /** The `machines` of `clusterDir`, once it has been read. */
  readonly machineList?: { readonly file: string; readonly hosts: readonly string[] };
  /** The variables of etcdctl that compete with `clusterDir`. */
  readonly competingVariables: readonly string[];
  readonly writeOut: string;
  readonly hex: boolean;
  readonly dialTimeoutMs: number;
  readonly commandTimeoutMs: number;
  readonly keepAliveMs: number;
  readonly debug: boolean;
  readonly discovery: { readonly domain: string; readonly service: string; readonly insecure: boolean };
  readonly tls: {
    readonly cacert: string;
    readonly cert: string;
    readonly key: string;
    readonly insecure: boolean;
    /** A certificate from the CA of `clusterDir`, in place of the files. */
    readonly issued?: Pick<TlsOptions, 'cert' | 'key'>;
  };
  readonly user: string;
  /** Undefined if the user must type it, which happens only if there is a user name. */
  readonly password: string | undefined;
  /** Set if the password is from this file of `clusterDir`. */
  readonly passwordFile?: string;
  /** True if the password of `clusterDir` is not used, because a server would not be verified. */
  readonly isPasswordWithheld?: boolean;
  /** Empty if there is none. It counts before a user. */
  readonly token: string;
  /** The most that is read from stdin for one request. */
  readonly maxRequestBytes: number;
}

const DEFAULT_ENDPOINT = '127.0.0.1:2379';
/** Far above the default of a server, which refuses what is too large for it. */
const DEFAULT_REQUEST_BYTES = 64 * 1024 * 1024;

/** The flags that choose the server or the login, by the names of their variables. */
const CONNECTION_FLAGS: Readonly<Record<string, keyof RawFlags>> = {
  ENDPOINTS: 'endpoints',
  DISCOVERY_SRV: 'discoverySrv',
  DISCOVERY_SRV_NAME: 'discoverySrvName',
  INSECURE_DISCOVERY: 'insecureDiscovery',
  CACERT: 'cacert',
  CERT: 'cert',
  KEY: 'key',
  INSECURE_TRANSPORT: 'insecureTransport',
  INSECURE_SKIP_TLS_VERIFY: 'insecureSkipTlsVerify',
  USER: 'user',
  PASSWORD: 'password',
  AUTH_JWT_TOKEN: 'authJwtToken',
};

export function addGlobalFlags(program: Command): void {
  program
    .addOption(
      new Option(
        '--endpoints <list>',
        `host:port, URLs or unix://PATH, comma separated (default: ${DEFAULT_ENDPOINT})`,
      ).argParser(endpointList),
    )
    .option('--cluster-dir <directory>', 'the folder from "ctl init": connect to its machines, as root')
    .option('-w, --write-out <format>', `output format: ${FORMATS.join(', ')} (default: simple)`)
    .option('--hex', 'print keys and values as hex escapes')
    .option('--dial-timeout <duration>', 'how long one connection attempt may take (default: 2s)')
    .option(
      '--command-timeout <duration>',
      'how long a command may take, except watch, keep-alive, lock and elect (default: 5s)',
    )
    .option(
      '--keepalive-time <duration>',
      'an idle connection is pinged after this time, and closed after twice as long (default: 2s)',
    )
    .option('--keepalive-timeout <duration>', 'accepted as in etcdctl, without effect')
    .option('--max-request-bytes <bytes>', 'the most that put and txn read from stdin (default: 64 MiB)')
    .option('--debug', 'print the flags of this run on stderr')
    .option('-d, --discovery-srv <domain>', 'endpoints by DNS, from SRV records')
    .option('--discovery-srv-name <name>', 'a suffix of the service that is looked up')
    .option('--insecure-discovery', 'take SRV records of endpoints without TLS too (default)')
    .option('--no-insecure-discovery', 'use only SRV records of endpoints with TLS')
    .option('--insecure-transport', 'an endpoint without a scheme does not use TLS (default)')
    .option('--no-insecure-transport', 'use TLS for endpoints without a scheme, as --cacert and --cert do')
    .option('--cacert <file>', 'trust servers whose certificate this CA bundle signed')
    .option('--cert <file>', 'client certificate')
    .option('--key <file>', 'key of the client certificate')
    .option('--insecure-skip-tls-verify', 'do not verify the server certificate (for tests only)')
    .option('--user <name[:password]>', 'who to authenticate as; without a password it is asked for')
    .option('--password <password>', 'the password, if --user has none')
    .option('--auth-jwt-token <token>', 'authenticate by a JSON Web Token instead of a user');
}

function endpointList(text: string, previous: string[] | undefined): string[] {
  const list = text.split(',').map((endpoint) => endpoint.trim());
  return [...(previous ?? []), ...list.filter((endpoint) => endpoint !== '')];
}

/** The flags of this run, with environment and defaults filled in. */
export function resolveGlobalFlags(command: Command, variables: Io['env']): GlobalFlags {
  const clusterDir = clusterDirOf(command, variables);
  const flags: RawFlags = command.optsWithGlobals();
  const ofEtcdctl = clusterDir === undefined ? [] : connectionVariablesInUse(flags, variables);
  const env = { ...variables, ...Object.fromEntries(ofEtcdctl.map((name) => [name, undefined])) };
  const text = (flag: string, given: string | undefined, fallback: string): string => {
    return given ?? fromEnvironment(env, flag) ?? fallback;
  };
  const flag = (name: string, given: boolean | undefined): boolean => {
    return given ?? fromEnvironment(env, name)?.toLowerCase() === 'true';
  };
  const duration = (name: string, given: string | undefined, fallback: string): number => {
    return durationFlag(name, text(name, given, fallback));
  };
  const given = flags.endpoints ?? endpointList(text('endpoints', undefined, DEFAULT_ENDPOINT), undefined);
  const token = text('auth-jwt-token', flags.authJwtToken, '').trim();
  const maxRequestBytes = sizeFlag('max-request-bytes', text('max-request-bytes', flags.maxRequestBytes, '0'));
  if (maxRequestBytes < 0) throw badArgs(`--max-request-bytes is ${maxRequestBytes}; it cannot be negative`);
  const [user = '', ...rest] = (token === '' ? text('user', flags.user, '') : '').split(':');
  const secured = ['cacert', 'cert', 'key'].some((name) => text(name, flags[name as 'cert'], '') !== '');
  const on = (name: string, value: boolean | undefined): boolean => {
    return value ?? fromEnvironment(env, name)?.toLowerCase() !== 'false';
  };
  const tls = secured || clusterDir !== undefined || !on('insecure-transport', flags.insecureTransport);
  duration('keepalive-timeout', flags.keepaliveTimeout, '6s');
  return {
    endpoints: given.map((endpoint) => withScheme(endpoint, tls)),
    hasEndpoints: (flags.endpoints ?? fromEnvironment(env, 'endpoints')) !== undefined,
    clusterDir,
    competingVariables: ofEtcdctl.filter((name) => variables[name]),
    writeOut: text('write-out', flags.writeOut, 'simple'),
    hex: flag('hex', flags.hex),
    dialTimeoutMs: duration('dial-timeout', flags.dialTimeout, '2s'),
    commandTimeoutMs: duration('command-timeout', flags.commandTimeout, '5s'),
    keepAliveMs: duration('keepalive-time', flags.keepaliveTime, '2s'),
    debug: flag('debug', flags.debug),
    discovery: {
      domain: text('discovery-srv', flags.discoverySrv, ''),
      service: text('discovery-srv-name', flags.discoverySrvName, ''),
      insecure: on('insecure-discovery', flags.insecureDiscovery),
    },
    tls: {
      cacert: checkedPath('--cacert', text('cacert', flags.cacert, '')),
      cert: checkedPath('--cert', text('cert', flags.cert, '')),
      key: checkedPath('--key', text('key', flags.key, '')),
      insecure: flag('insecure-skip-tls-verify', flags.insecureSkipTlsVerify),
    },
    user,
    password: rest.length > 0 ? rest.join(':') : (givenPassword(flags) ?? fromEnvironment(env, 'password')),
    token,
    maxRequestBytes: maxRequestBytes || DEFAULT_REQUEST_BYTES,
  };
}

/** The variables of etcdctl for the connection that no flag and no variable of our own overrides. */
function connectionVariablesInUse(flags: RawFlags, env: Io['env']): string[] {
  return Object.entries(CONNECTION_FLAGS)
    .filter(([name, flag]) => (flags[flag] ?? env[`UNDERSTUDYCTL_${name}`]) === undefined)
    .map(([name]) => `ETCDCTL_${name}`);
}

/** The server's variable counts too, so that commands work as they are in its container. */
export function clusterDirOf(command: Command, env: Io['env']): string | undefined {
  const { clusterDir = env['UNDERSTUDYCTL_CLUSTER_DIR'] ?? env['UNDERSTUDY_CLUSTER_DIR'] } = command.optsWithGlobals<{
    clusterDir?: string;
  }>();
  return clusterDir ? checkedPath('--cluster-dir', clusterDir) : undefined;
}

/** Steps that take time: the cluster folder, endpoints from DNS, and a password that a person types. */
export async function prepareFlags(given: GlobalFlags, io: Io): Promise<GlobalFlags> {
  const { clusterDir, competingVariables, discovery, debug } = given;
  if (competingVariables.length > 0) {
    throw badArgs(
      `both the cluster folder and variables of etcdctl choose the connection, so nothing was done. To use the folder, run "unset ${competingVariables.join(' ')}". To use the variables, begin their names with UNDERSTUDYCTL_`,
    );
  }
  const found = discovery.domain === '' ? undefined : await discoverEndpoints(discovery, discovery.insecure);
  const flags = clusterDir === undefined ? given : await withClusterDir(given, clusterDir, found);
  const password = flags.user === '' ? undefined : (flags.password ?? (await askPassword(io, 'Password: ')));
  const ready = { ...flags, password, endpoints: found ?? flags.endpoints };
  if (debug) printFlags(ready, lineWriter(io.stderr));
  return ready;
}

// In the form of environment variables; the password is not printed.
function printFlags(flags: GlobalFlags, line: (text: string) => void): void {
  const { endpoints, writeOut, hex, tls, user, dialTimeoutMs, commandTimeoutMs, keepAliveMs } = flags;
  const values = {
    CACERT: tls.cacert,
    CERT: tls.cert,
    COMMAND_TIMEOUT: `${commandTimeoutMs}ms`,
    DIAL_TIMEOUT: `${dialTimeoutMs}ms`,
    ENDPOINTS: `[${endpoints.join(',')}]`,
    HEX: hex,
    INSECURE_SKIP_TLS_VERIFY: tls.insecure,
    KEEPALIVE_TIME: `${keepAliveMs}ms`,
    KEY: tls.key,
    USER: user,
    WRITE_OUT: writeOut,
  };
  for (const [name, value] of Object.entries(values)) line(`UNDERSTUDYCTL_${name}=${String(value)}`);
}

// `user add` has a --no-password of its own, which leaves a boolean here.
function givenPassword({ password }: RawFlags): string | undefined {
  return typeof password === 'string' ? password : undefined;
}

export function fromEnvironment(env: Io['env'], flag: string): string | undefined {
  const name = flag.toUpperCase().replaceAll('-', '_');
  return env[`UNDERSTUDYCTL_${name}`] ?? env[`ETCDCTL_${name}`];
}

export function durationFlag(flag: string, text: string): number {
  const ms = parseLongDuration(text);
  if (ms === undefined) {
    throw new CtlError(ExitCode.error, `--${flag}: ${JSON.stringify(text)} is not a duration; write 500ms, 5s or 30m`);
  }
  if (ms < 1) throw badArgs(`--${flag} is ${text}; it must be longer than 0`);
  return ms;
}

export function printerFor(flags: GlobalFlags, io: Io, valueOnly = false): Printer {
  const options = { hex: flags.hex, valueOnly };
  const write = (bytes: Uint8Array): void => io.stdout(bytes);
  const output = {
    line: lineWriter(io.stdout),
    errorLine: lineWriter(io.stderr),
    write,
    stream: pieceWriter(io),
    columns: io.columns,
  };
  return createPrinter(flags.writeOut, output, options);
}

/** A command may request the whole key space. */
const MAX_ANSWER_BYTES = 1024 ** 3;

/** A client for these endpoints. It looks for other members only if those that it reaches do not vote. */
export function clientFor(
  flags: GlobalFlags,
  endpoints: readonly string[] = flags.endpoints,
  options: ClientOptions = {},
): Client {
  return new Client(
    { endpoints, ...proofFor(flags), token: flags.token === '' ? undefined : flags.token },
    {
      timeoutMs: flags.commandTimeoutMs,
      dialTimeoutMs: flags.dialTimeoutMs,
      keepAliveMs: Math.max(10, flags.keepAliveMs),
      maxFrameBytes: MAX_ANSWER_BYTES,
      followLeader: false,
      // A single endpoint gets whatever it serves, as a learner does serializable reads.
      excludeLearners: endpoints.length > 1,
      findVoters: true,
      ...options,
    },
  );
}

/** The client's own certificate, and the authorities that it trusts. */
export function proofFor(flags: GlobalFlags): { readonly tls: TlsOptions; readonly auth?: Credentials } {
  const { cacert, cert, key, insecure, issued } = flags.tls;
  if ((cert === '') !== (key === '')) {
    throw badArgs(`KeyFile and CertFile must both be present[key: ${key}, cert: ${cert}]`);
  }
  const tls = {
    ...fromFiles(() => ({
      ...(cacert === '' ? {} : { ca: readCertificates(cacert).map(String).join('') }),
      ...(cert === '' ? issued : keyAndCertificate(cert, key)),
    })),
    rejectUnauthorized: !insecure,
  };
  const auth = flags.user === '' ? {} : { auth: { user: flags.user, password: flags.password ?? '' } };
  return { tls, ...auth };
}

function keyAndCertificate(certFile: string, keyFile: string): Pick<TlsOptions, 'cert' | 'key'> {
  const { cert, key } = readKeyPair(certFile, keyFile);
  return { cert, key };
}

/** @throws CtlError with etcdctl's text if the file does not exist */
function fromFiles<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    const { code, file, message } = cause as TextFileError;
    const text = code === 'missing' ? `open ${file}: no such file or directory` : message;
    throw new CtlError(ExitCode.badArgs, text, { cause });
  }
}
