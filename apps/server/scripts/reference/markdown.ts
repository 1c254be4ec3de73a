/** Turns the plain texts of the code's tables into Markdown. */

/** Code that is marked already, a quoted command or value, a flag, a URL, a lone asterisk, or a name with underscores. */
const CODE = /`([^`]+)`|"([^"]+)"|(--[a-z][\w=-]*|\w+:\/\/[\w/:.]*\w|\*|\b[\w=]*_(?:[\w.-]*\w)?)/g;
/** A line ends neither inside code, nor before what Markdown would read as the marker of a list. */
const LINE = /\S.{0,117}(?= (?!\d+\.|- )[^`]*(?:`[^`]*`[^`]*)*$|$)|\S+/g;

export function code(text: string): string {
  return `\`${text}\``;
}

/** Adds the capital and the period, and marks code. */
export function sentence(text: string): string {
  return text
    .replace(CODE, (_, marked, quoted, bare) => code(marked ?? quoted ?? bare))
    .replace(/^(?!etcd|stderr|pprof|service\.)[a-z]/, (letter) => letter.toUpperCase())
    .replace(/\.?$/, '.');
}

/** `a, b and c`. */
export function series(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

/** Leaves out the sentences that do not apply. */
export function paragraph(...sentences: readonly (string | false | undefined)[]): string {
  return (sentences.filter(Boolean).join(' ').match(LINE) ?? []).join('\n');
}

export function bullets(items: readonly string[]): string {
  return items.map((item) => `- ${paragraph(item).replaceAll('\n', '\n  ')}`).join('\n');
}

/** Leaves out empty blocks. */
export function blocks(...parts: readonly string[]): string {
  return parts.filter(Boolean).join('\n\n');
}
