// An answer of `understudy.v1`, for which etcdctl has no format. Every output format prints it: JSON and fields print
// the whole message, the others its lines and tables.
import type { MessageType } from '@understudy/protocol';
import { quoted } from './byte-text.js';
import { isList, type JsonValue, messageValue, stringify } from './json-value.js';
import { textTable } from './text-table.js';
import { visible } from './visible-text.js';

export interface Report<T extends object = object> {
  readonly type: MessageType<T>;
  readonly answer: T;
  /** The first word of the status headline. If set, the JSON also has each optional field under its plain name. */
  readonly health?: string;
  /** For an answer that is only partly known: the fields in which 0 and false are real values. Default: all. */
  readonly knownZeros?: readonly string[];
  /** For people. */
  readonly lines: readonly string[];
  readonly tables: readonly Table[];
}

export interface Table {
  readonly titles: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

type WriteText = (line: string) => void;

export function printReportLines({ lines }: Report, line: WriteText): void {
  for (const text of lines) line(visible(text));
}

export function printReportTables({ tables }: Report, line: WriteText, columns: number): void {
  for (const { titles, rows } of tables) for (const text of textTable(titles, rows, columns)) line(text);
}

export function printReportJson({ type, answer, health, knownZeros }: Report, line: WriteText): void {
  const keepsZero = (name: string): boolean => knownZeros?.includes(name) ?? true;
  const fields = messageValue(type, answer, { withPlainNames: health !== undefined, keepsZero });
  line(stringify(health === undefined ? fields : { ...fields, health }));
}

/** One field a line, under its path: `"members.0.name" : "n1"`. Fields that are empty are left out. */
export function printReportFields({ type, answer }: Report, line: WriteText): void {
  const print = (path: string, value: JsonValue): void => {
    if (typeof value === 'object' && value !== null) {
      const fields = Object.entries(isList(value) ? [...value] : value);
      for (const [name, inner] of fields) print(path === '' ? name : `${path}.${name}`, inner);
    } else {
      line(`"${path}" : ${typeof value === 'string' ? quoted(Buffer.from(value, 'utf8')) : String(value)}`);
    }
  };
  print('', messageValue(type, answer));
}
