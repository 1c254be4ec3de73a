/** The fields of a received header block, checked by RFC 9113, section 8, and limited in size. */
import { FIELD_OVERHEAD_BYTES } from './hpack-decoder.js';

const CONNECTION_HEADERS: ReadonlySet<string> = new Set([
  'connection',
  'proxy-connection',
  'keep-alive',
  'transfer-encoding',
  'upgrade',
]);
const NAME = /^[!#$%&'*+\-.^_`|~0-9a-z]+$/;
const BAD_VALUE = /[\0\r\n]/;
/** Names that have passed the check; peers use few different ones. */
const goodNames = new Set<string>();
const MAX_GOOD_NAMES = 1000;

export class HeaderList {
  /** Must stay alive: see CONTRIBUTING.md. */
  static readonly shape = new HeaderList(new Set(), 0);

  readonly map: Record<string, string | undefined> = Object.create(null);
  readonly #pseudoNames: ReadonlySet<string>;
  readonly #maxBytes: number;
  #bytes = 0;
  #pseudo = false;
  #regular = false;
  /** What is wrong with the headers; null if nothing is. */
  malformed: string | null = null;

  constructor(pseudoNames: ReadonlySet<string>, maxBytes: number) {
    this.#pseudoNames = pseudoNames;
    this.#maxBytes = maxBytes;
  }

  get tooLarge(): boolean {
    return this.#bytes > this.#maxBytes;
  }

  add(name: string, value: string): void {
    this.#bytes += name.length + value.length + FIELD_OVERHEAD_BYTES;
    // The content type decides in which form a list that is too large is refused.
    if (this.tooLarge && name === 'content-type') this.map[name] = value;
    if (this.tooLarge || this.malformed !== null) return;
    if (name.charCodeAt(0) === 0x3a) this.#addPseudo(name, value);
    else this.#addRegular(name, value);
  }

  /** The announced length of the body; null if there is none. */
  get contentLength(): number | null {
    const text = this.map['content-length'];
    return text === undefined ? null : Number(text);
  }

  /** True if these are valid as trailers. */
  get isTrailers(): boolean {
    return !this.#pseudo && this.malformed === null;
  }

  #addPseudo(name: string, value: string): void {
    this.#pseudo = true;
    if (this.#regular) this.malformed = `${name} after other fields`;
    else if (!this.#pseudoNames.has(name)) this.malformed = 'an unknown pseudo-header';
    else if (this.map[name] !== undefined) this.malformed = `${name} twice`;
    else if (BAD_VALUE.test(value)) this.malformed = `a control character in ${name}`;
    else this.map[name] = value;
  }

  #addRegular(name: string, value: string): void {
    this.#regular = true;
    if (!isGoodName(name)) this.malformed = 'a bad name of a field';
    else if (BAD_VALUE.test(value)) this.malformed = `a control character in ${name}`;
    else if (CONNECTION_HEADERS.has(name) || (name === 'te' && value !== 'trailers'))
      this.malformed = `a field ${name}`;
    else {
      const before = this.map[name];
      this.map[name] = before === undefined ? value : `${before}, ${value}`;
    }
  }
}

function isGoodName(name: string): boolean {
  if (goodNames.has(name)) return true;
  if (!NAME.test(name)) return false;
  if (goodNames.size < MAX_GOOD_NAMES && name.length < 100) goodNames.add(name);
  return true;
}
