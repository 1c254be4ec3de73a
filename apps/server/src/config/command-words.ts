/** Subcommands, and suggestions for common command-line mistakes. */
import { ConfigError } from '@understudy/data-dir';
import type { CommanderError } from 'commander';

/** The subcommands, each with its equivalent flag. */
const COMMANDS: ReadonlyMap<string, string> = new Map([
  ['help', '--help'],
  ['version', '--version'],
]);

/** Subcommands of etcd's binary, with what replaces them here. */
const ETCD_COMMANDS: ReadonlyMap<string, string> = new Map([
  ['gateway', 'a standby sends clients on to the cluster, see --join'],
  ['grpc-proxy', 'a standby forwards gRPC to the cluster, see --join and --standby-mode=forward'],
]);

/** Flags that are not a misspelling of ours, so that the nearest name would mislead. */
const GUESSES: readonly (readonly [names: RegExp, ours: string])[] = [
  [/^(p|(client-|http-|grpc-)?(port|addr|address)|host|bind|listen|url)$/, '--listen-client-urls=http://HOST:PORT'],
  [/^(peer|raft)-(port|addr|address)$/, '--listen-peer-urls=http://HOST:PORT'],
  [/^(d|dir|data|db|path|data-path|store)$/, '--data-dir=DIRECTORY'],
  [/^(c|f|conf|config|file)$/, '--config-file=FILE'],
  [/^(peers?|cluster|seeds?|members|endpoints?)$/, '--join=URL'],
  [/^(id|node|node-id|node-name)$/, '--name=NAME'],
  [/^verbose$/, '--log-level=debug'],
];

/** The arguments without a command at their beginning. Throws ConfigError for a command of etcd. */
export function asFlags(argv: readonly string[]): readonly string[] {
  const [first = '', ...rest] = argv;
  if (ETCD_COMMANDS.has(first)) throw new ConfigError(`${first}: is an etcd command; here ${ETCD_COMMANDS.get(first)}`);
  const flag = COMMANDS.get(first);
  if (flag !== undefined) return [flag];
  return first === 'start' ? rest : argv;
}

/** Returns a one-line message. `words` are the arguments that belong to no flag. */
export function usageMessage({ code, message }: CommanderError, [word = '']: readonly string[]): string {
  if (code === 'commander.excessArguments') {
    const others = 'to manage a running cluster, use ctl';
    return `${JSON.stringify(word)} is neither a flag nor one of start, check, help, version; ${others}`;
  }
  const [line = '', suggestion] = message.replace(/^error: /, '').split('\n');
  if (code !== 'commander.unknownOption') return line;
  const [, name = ''] = /'--?([^=']*)/.exec(line) ?? [];
  const ours = GUESSES.find(([names]) => names.test(name))?.[1];
  return `${line} ${ours === undefined ? (suggestion ?? '(see understudy help)') : `(Did you mean ${ours}?)`}`;
}
