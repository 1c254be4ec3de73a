/**
 * Splits text that arrives in pieces into JSON values, as etcd's gateway does for streams: a value ends with its
 * closing bracket, and may take several lines. Whether a value is valid JSON is not checked here.
 */
const OUTSIDE_STRINGS = /["{}[\]\s]/g;
const WITHIN_STRINGS = /["\\]/g;
/** Far more than a message may have. Such a value is passed on before its end, so that it is refused at once. */
const MAX_DEPTH = 1000;

export class JsonValues {
  /** The text of the incomplete value. */
  #text = '';
  /** Characters of `#text` that have been scanned. */
  #at = 0;
  #depth = 0;
  #inString = false;

  /** The length of the incomplete value. */
  get pending(): number {
    return this.#text.length;
  }

  /** The values that `chunk` completes. */
  push(chunk: string): readonly string[] {
    const values: string[] = [];
    this.#text += chunk;
    let start = 0;
    while (this.#at < this.#text.length) {
      const next = this.#inString ? this.#skipString() : this.#skipToMark();
      if (next === null) break;
      if (this.#depth > MAX_DEPTH) return [...values, this.#text.slice(start, this.#at)];
      const isSpace = /\s/.test(next);
      const closes = next === '}' || next === ']';
      if (this.#depth > 0 || !(isSpace || closes)) continue;
      const value = this.#text.slice(start, this.#at).trim();
      if (value !== '') values.push(value);
      start = this.#at;
      this.#depth = 0;
    }
    this.#text = this.#text.slice(start);
    this.#at -= start;
    return values;
  }

  /** The incomplete value at the end of the text; empty if there is none. */
  rest(): string {
    return this.#text.trim();
  }

  /** The next character that matters for the split; null if there is none yet. */
  #skipToMark(): string | null {
    const mark = this.#find(OUTSIDE_STRINGS);
    if (mark === '"') this.#inString = true;
    else if (mark === '{' || mark === '[') this.#depth += 1;
    else if (mark === '}' || mark === ']') this.#depth -= 1;
    return mark;
  }

  #skipString(): string | null {
    const mark = this.#find(WITHIN_STRINGS);
    if (mark === '"') this.#inString = false;
    // Skips the escaped character, which may be in the next piece.
    else if (mark === '\\') this.#at += 1;
    return mark;
  }

  #find(marks: RegExp): string | null {
    marks.lastIndex = this.#at;
    const found = marks.exec(this.#text);
    this.#at = found === null ? this.#text.length : found.index + 1;
    return found?.[0] ?? null;
  }
}
