// Which lines of five logs are worth a terminal: what the leader decides, and what has gone wrong.

interface Entry {
  readonly level?: string;
  readonly msg?: string;
  readonly [field: string]: unknown;
}

function entryOf(line: string): Entry | undefined {
  try {
    return line.startsWith('{') ? (JSON.parse(line) as Entry) : undefined;
  } catch {
    return undefined;
  }
}

/** The message of a line, with its cause. */
export function readable(line: string): string {
  const { msg = line, cause, detail, err } = entryOf(line) ?? {};
  const why = cause ?? detail ?? (err as Error | undefined)?.message;
  return typeof why === 'string' && why !== '' ? `${msg}: ${why}` : msg;
}

/** Undefined if the line is for the log file only. */
export function shownLine(line: string): string | undefined {
  const entry = entryOf(line);
  if (entry === undefined) return line;
  // The table has the ids.
  if ('action' in entry) return readable(line).replace(/^ladder: | \([0-9a-f]{16}\)/g, '');
  if (entry['state'] === 'leader') return `leads in term ${entry['term']}`;
  // Every machine would report each lost peer.
  if (entry.level === 'info' || entry.level === 'debug' || (entry.level === 'warn' && 'peer' in entry))
    return undefined;
  return `${entry.level}: ${readable(line)}`;
}
