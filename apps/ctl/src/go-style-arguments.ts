// Converts command lines in the style of Go's tools for commander: `--flag=true` and `--flag=false`, `-w=json`, and for
// `watch` a program after `--`.
import { calledCommand } from './called-command.js';

/** Flags that take no value. */
const SWITCHES: ReadonlySet<string> = new Set([
  '--all',
  '--auto-compact',
  '--auto-defrag',
  '--cancel',
  '--changes-only',
  '--cluster',
  '--count-only',
  '--data',
  '--debug',
  '--dest-insecure-skip-tls-verify',
  '--dest-insecure-transport',
  '--detail',
  '--discard-backed-up-writes',
  '--delete-extra-keys',
  '--dry-run',
  '--revert',
  '--salvage',
  '--skip-check',
  '--start-over',
  '--etcd-stopped',
  '--explain',
  '--from-insecure-skip-tls-verify',
  '--follow',
  '--from-key',
  '--hex',
  '--ignore-lease',
  '--ignore-paused',
  '--ignore-value',
  '--insecure-discovery',
  '--insecure-skip-tls-verify',
  '--insecure-transport',
  '--interactive',
  '--keys',
  '--keys-only',
  '--kubernetes',
  '--learner',
  '--listen',
  '--mark-compacted',
  '--new-root-password',
  '--no-check',
  '--no-dest-prefix',
  '--no-password',
  '--no-start',
  '--once',
  '--physical',
  '--prefix',
  '--prev-kv',
  '--print-value-only',
  '--progress-notify',
  '--range',
  '--reader',
  '--skip-hash-check',
  '--stream',
  '--timeline',
  '--version',
  '--voter',
  '--yes',
]);

/** The flags without a value that are on by default. */
const ON_BY_DEFAULT: ReadonlySet<string> = new Set([
  '--dest-insecure-transport',
  '--insecure-discovery',
  '--insecure-transport',
]);

const TRUE: ReadonlySet<string> = new Set(['true', 'TRUE', 'True', 't', 'T', '1']);
const FALSE: ReadonlySet<string> = new Set(['false', 'FALSE', 'False', 'f', 'F', '0']);

export interface GoStyleArguments {
  readonly words: string[];
  /** The program of a `watch`: what follows `--`. */
  readonly execWords: string[];
}

export function goStyleArguments(args: readonly string[]): GoStyleArguments {
  const end = args.indexOf('--');
  const flagged = end < 0 ? args : args.slice(0, end);
  const rest = end < 0 ? [] : args.slice(end + 1);
  const command = calledCommand(args);
  const words = flagged.flatMap((word) => plainFlag(word, command));
  if (command === 'watch') return { words, execWords: rest };
  return { words: end < 0 ? words : [...words, '--', ...rest], execWords: [] };
}

function plainFlag(word: string, command: string | undefined): string[] {
  if (/^-w=/.test(word)) return ['-w', word.slice(3)];
  const [flag, value] = splitOnce(word);
  if (value === undefined || !SWITCHES.has(flag)) return [word];
  // For `backup restore`, it takes a number.
  if (flag === '--timeline' && command === 'backup') return [word];
  if (TRUE.has(value)) return [flag];
  // Other values are left as they are: the parser refuses them.
  if (!FALSE.has(value)) return [word];
  const on = ON_BY_DEFAULT.has(flag) || (command === 'user' && flag === '--interactive');
  return on ? [`--no-${flag.slice(2)}`] : [];
}

function splitOnce(word: string): [string, string | undefined] {
  const at = word.indexOf('=');
  return at < 0 ? [word, undefined] : [word.slice(0, at), word.slice(at + 1)];
}
