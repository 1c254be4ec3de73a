// Compares the output that a page shows with what its commands printed. Whatever differs between two correct runs is
// masked on both sides. Every other word and number must be equal.

/** What differs between runs of one block, beyond what always does. */
export interface Variation {
  /** Each match is masked. */
  readonly varies?: readonly RegExp[];
  /** For rows that are sorted by a random id, or events that race. The page must then keep the line breaks. */
  readonly anyOrder?: boolean;
}

/** A line of a page that stands for any number of lines. */
const GAP = '...';

const MASKS: readonly (readonly [pattern: RegExp, mask: string])[] = [
  [/\b(\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d(\.\d+)?Z?/g, '<time>'],
  [/\b[0-9a-f]{10,}\b/g, '<id>'],
  // After `=`, a duration or a size is a setting, not a measurement.
  [/(?<![\w=.])(\d+(\.\d+)?(µs|ms|s|m|h|d))+\b/g, '<duration>'],
  [/(?<![\w=.])\d+(\.\d+)?\s+([kKMGT]i?)?B\b/g, '<size>'],
  [/\b(term|index|entry)("?:\s*|\s+)"?\d+"?/g, '$1 <number>'],
  [/(raft_term":\s*"?)\d+/g, '$1<number>'],
  // Any voter may win an election.
  [/\bn\d(?=\s+leads\b)/g, '<leader>'],
  [/(?<= {2})leader(?= {2})/g, 'voter'],
  [/-{3,}/g, '---'],
];

/** Padding and the wrapping of lines are ignored, since they depend on the width of what is masked. */
export function isSameOutput(shown: string, printed: string, { varies = [], anyOrder }: Variation = {}): boolean {
  const [expected, actual] = [maskedLines(shown, varies), maskedLines(printed, varies)];
  return anyOrder ? matchesInAnyOrder(expected, actual) : matchesInOrder(expected, actual);
}

export function maskedLines(output: string, varies: readonly RegExp[] = []): string[] {
  const own = varies.map((pattern) => [new RegExp(pattern, `${pattern.flags.replace('g', '')}g`), '<varies>'] as const);
  return [...own, ...MASKS]
    .reduce((text, [pattern, mask]) => text.replace(pattern, mask), output)
    .split('\n')
    .map((line) => line.trim().replace(/\s+/g, ' '))
    .filter((line) => line !== '');
}

function matchesInOrder(expected: readonly string[], actual: readonly string[]): boolean {
  const literal = (line: string) => `${line} `.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replaceAll(' ', '\\s');
  const wholeLines = '(?<!.)(?:.*\\n)*';
  const pattern = expected.map((line) => (line === GAP ? wholeLines : literal(line))).join('');
  return new RegExp(`^${pattern}$`).test(actual.map((line) => `${line}\n`).join(''));
}

function matchesInAnyOrder(expected: readonly string[], actual: readonly string[]): boolean {
  const left = [...actual];
  for (const line of expected.filter((line) => line !== GAP)) {
    if (!left.includes(line)) return false;
    left.splice(left.indexOf(line), 1);
  }
  return left.length === 0 || expected.includes(GAP);
}
