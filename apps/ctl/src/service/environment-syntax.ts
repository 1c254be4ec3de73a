// Reads an environment file as systemd does, and finds the lines that were written for a shell or another format.
// A fault never quotes its line, which may hold a secret.
import type { Variables } from './system.js';

interface LineFault {
  readonly line: number;
  /** The variable that the line sets, if it is certain that this is no part of a value. */
  readonly name: string | undefined;
  readonly reason: string;
}

/** From this version on, a backslash does not continue a comment. */
const ONE_LINE_COMMENTS = 254;

const QUOTED = String.raw`'[^']*'|"(?:\\.|[^"\\])*"`;
/** A value is any number of quoted parts, and then a bare one, in which quotes are ordinary characters. */
const ASSIGNMENT = String.raw`(?<name>[^=\n]*)=[ \t]*(?<quoted>(?:(?:${QUOTED})[ \t]*)*)(?<bare>(?:\\.|[^\n])*)`;
const ENTRY = new RegExp(String.raw`(?=[^ \t\n])(?:(?<comment>[#;][^\n]*)|${ASSIGNMENT}|[^\n]+)`, 'gs');
/** A lower-case word after `$` counts only at the start of a path, since passwords contain that too. */
const EXPANSION = /\$[{(']|\$[A-Z_][A-Z\d_]*\b|(?:^|[\s:/=])\$[a-z_]|`.*`/;
const NEXT_ASSIGNMENT = /\s[A-Z][A-Z\d_]*=[^=\s]/;

/** The last assignment of a name counts. `text` has `\n` at the end of each line. */
export function readEnvironment(text: string, systemdVersion = 0): { variables: Variables; faults: LineFault[] } {
  const variables = new Map<string, string>();
  const faults: LineFault[] = [];
  for (const { 0: entry, index, groups = {} } of text.matchAll(ENTRY)) {
    const { comment, name, quoted = '', bare = '' } = groups;
    const following = systemdVersion < ONE_LINE_COMMENTS ? text.slice(index + entry.length) : '';
    const reason = comment ? commentFault(comment, following) : assignmentFault(entry, quoted, bare);
    if (reason !== undefined) {
      const line = text.slice(0, index).split('\n').length;
      faults.push({ line, name: /^([A-Z][A-Z\d_]*)[ \t]*=[^=]/.exec(entry)?.[1], reason });
    } else if (name !== undefined) variables.set(name.trimEnd(), unquoted(quoted, bare));
  }
  return { variables: Object.fromEntries(variables), faults };
}

/** A line that systemd reads as exactly this value, which has no white space. */
export function assignment(name: string, value: string): string {
  return `${name}=${value.replace(/[^\w.:/=+@,-]/gu, (mark) => (/[\p{L}\p{N}]/u.test(mark) ? mark : `\\${mark}`))}`;
}

function unquoted(quoted: string, bare: string): string {
  const parts = partsOf(quoted).map((part) =>
    part.startsWith("'") ? part.slice(1, -1) : part.slice(1, -1).replace(/\\(?:\n|(["\\`$]))/g, '$1'),
  );
  return parts.join('') + bare.replace(/\\\n|\\(.)|\\$|[ \t]+$/gs, '$1');
}

function partsOf(quoted: string): string[] {
  return quoted.match(new RegExp(QUOTED, 'gs')) ?? [];
}

function commentFault(comment: string, following: string): string | undefined {
  if (comment.includes('\0')) return 'is not text; save the file as UTF-8';
  if (withoutEscapes(comment).endsWith('\\') && /^\n[ \t]*[^\s#;]/.test(following)) {
    return 'is a comment that ends with a backslash, so systemd would ignore the next line; remove the backslash';
  }
  return undefined;
}

function assignmentFault(entry: string, quoted: string, bare: string): string | undefined {
  if (/[\0\ufffd]/.test(entry)) return 'is not UTF-8; save the file as UTF-8';
  if (/^export\s+\w/.test(entry))
    return 'begins with "export", so systemd would ignore it and log it; remove that word';
  if (!/^[A-Za-z_]\w*[ \t]*=/.test(entry)) return 'is neither NAME=value nor a comment';
  const plain = withoutEscapes(bare).trimEnd();
  if (/\s#|\s;|;$/.test(entry.charAt(entry.length - bare.length - 1) + plain)) {
    return 'has "#" or ";" after its value, which systemd would make part of the value; put a comment on its own line, or quote the value';
  }
  return quotingFault(quoted, plain) ?? valueFault(quoted, bare);
}

/** `plain` is the bare part without its escaped characters. */
function quotingFault(quoted: string, plain: string): string | undefined {
  if (/^["']/.test(plain)) return 'has a quote that is not closed';
  const isSpaced = partsOf(quoted).join('') !== (plain === '' ? quoted.trimEnd() : quoted);
  if (isSpaced || (quoted !== '' && /["']/.test(plain))) {
    return 'goes on after a closing quote; put the whole value into one pair of quotes';
  }
  if (quoted === '' && /^[\u2018-\u201f\xab\xbb]/.test(plain)) return 'has typographic quotes; use straight ones';
  return undefined;
}

function valueFault(quoted: string, bare: string): string | undefined {
  const plain = withoutEscapes(bare);
  const doubleQuoted = partsOf(quoted).flatMap((part) => (part.startsWith('"') ? part.slice(1, -1) : []));
  if ([plain, ...doubleQuoted.map(withoutEscapes)].some((part) => EXPANSION.test(part)) || /(^|:)~\//.test(plain)) {
    return 'has "$", "`" or "~", but systemd expands nothing; write the value out, or put it into single quotes if you mean that character';
  }
  if (/\n[ \t]*[A-Z][A-Z\d_]*=[^=\s]/.test(quoted + bare)) {
    return 'would include the next assignment in its value; close its quote, or remove the backslash at its end';
  }
  if (NEXT_ASSIGNMENT.test(plain)) return 'has two assignments; put each on its own line, or quote the value';
  if (/\\[\p{L}\p{N}]/u.test(bare.replaceAll('\\\\', ''))) {
    return 'has a backslash, which systemd would drop; put the value into single quotes';
  }
  if (/^[\p{Z}\p{Cf}]|(?! )[\p{Z}\p{Cf}][ \t]*$/u.test(plain)) {
    return 'has an invisible character at an end of its value; remove it';
  }
  return undefined;
}

/** An escaped character has no special meaning, so a neutral one stands in for it. */
function withoutEscapes(text: string): string {
  return text.replace(/\\./gs, '.');
}
