/**
 * Encodes a long answer in pieces: encoding it at once would block the event loop, and delay heartbeats. It is divided at
 * its lists, also those of messages in it. The concatenated pieces are the message in protobuf, or its text in JSON.
 */
import { type FieldDescriptor, type MessageType, sizeOfLength, toJson, WireWriter } from '@understudy/protocol';
import { closeLists, countElements, type Fields, hasLists } from './message-lists.js';
import { StreamedList } from './streamed-list.js';

/** The largest piece, unless a single element is larger. */
const PIECE_BYTES = 256 * 1024;
const PIECE_ELEMENTS = 1000;
/** Smaller pieces are joined: the sender lets other work run behind each. Bytes, or characters of JSON. */
const SMALL_PIECE = 64 * 1024;
/** A piece with more elements is not small: encoding it takes time. */
const SMALL_ELEMENTS = 100;
/** Fewer elements are encoded at once, whatever their size: the size of a value is limited. */
const FEW_ELEMENTS = 4;
/** Protobuf's wire type of messages. */
const LENGTH_DELIMITED = 2;
/** The longest encoding of a number of 32 bits. */
const MAX_VARINT_BYTES = 5;

type Elements = readonly (object | string)[];

/** Some fields of a message together, or one field that is divided. */
type Part =
  { readonly fields: object } | { readonly fields: null; readonly field: FieldDescriptor; readonly value: object };

/** Null is behind a piece that took long to read or to encode, however small it is: other work must run now. */
type Pieces<Piece> = Generator<Piece | null, void>;

/** The encoded length of an answer that is short enough to be encoded at once; null for others. */
export function lengthIfShort(type: MessageType<object>, answer: object): number | null {
  const elements = countElements(type, answer);
  if (elements > PIECE_ELEMENTS) return null;
  const bytes = type.sizeOf(answer);
  return bytes > PIECE_BYTES && elements >= FEW_ELEMENTS ? null : bytes;
}

export class AnswerPieces {
  readonly #type: MessageType<object>;
  readonly #answer: object;
  /** The encoded lengths of messages in the answer that are divided as well. */
  readonly #lengths = new Map<object, number>();
  /** The length of the whole message in protobuf, known after `measure`. */
  bytes = 0;
  /** The part of `bytes` that is not in memory. */
  streamedBytes = 0;
  /** The length of the pieces that `encoded` or `json` has returned so far. */
  encodedBytes = 0;
  /** Bytes measured since others could last run. */
  #measuredBytes = 0;
  #skipsStreamed = false;

  constructor(type: MessageType<object>, answer: object) {
    this.#type = type;
    this.#answer = answer;
  }

  /** Must be run to its end before `encoded`. */
  *measure(): Generator<undefined, void> {
    this.bytes = yield* this.#measure(this.#type, this.#answer);
  }

  /** In place of `measure`, before `json`: `bytes` is then only what is in memory. No streamed list is read. */
  *measureHeld(): Generator<undefined, void> {
    this.#skipsStreamed = true;
    yield* this.measure();
  }

  /** Throws at the end if a streamed list was not as long as it was measured. */
  *encoded(): Generator<Uint8Array, void> {
    let bytes = 0;
    for (const piece of joined(this.#encode(this.#type, this.#answer), (pieces) => Buffer.concat(pieces))) {
      bytes += piece.length;
      this.encodedBytes = bytes;
      yield piece;
    }
    if (bytes !== this.bytes) throw new Error(`an answer was measured as ${this.bytes} bytes, and has ${bytes}`);
  }

  *json(): Generator<string, void> {
    for (const piece of joined(jsonOf(this.#type, this.#answer), (pieces) => pieces.join(''))) {
      this.encodedBytes += piece.length;
      yield piece;
    }
  }

  close(): void {
    closeLists(this.#type, this.#answer);
  }

  *#measure(type: MessageType<object>, message: object): Generator<undefined, number> {
    let bytes = 0;
    for (const part of partsOf(type, message)) {
      if (part.fields !== null) {
        bytes += type.sizeOf(part.fields);
        continue;
      }
      const { field, value } = part;
      const tagBytes = tagOf(field).length;
      const add = (length: number): void => {
        bytes += tagBytes + sizeOfLength(length);
      };
      if (value instanceof StreamedList && this.#skipsStreamed) {
        bytes += value.heldBytes?.() ?? 0;
      } else if (value instanceof StreamedList) {
        const before = bytes;
        while (value.measure(add)) yield;
        this.streamedBytes += bytes - before - (value.heldBytes?.() ?? 0);
      } else if (isDeep(field)) {
        for (const inner of elementsOf(field, value)) {
          const length = yield* this.#measure((field.messageType as () => MessageType<object>)(), inner);
          this.#lengths.set(inner, length);
          add(length);
        }
      } else {
        for (const elements of slicesOf(field, value as Elements)) {
          const length = type.sizeOf(only(type, field, elements));
          bytes += length;
          this.#measuredBytes += length;
          if (this.#measuredBytes < SMALL_PIECE && elements.length <= SMALL_ELEMENTS) continue;
          this.#measuredBytes = 0;
          yield;
        }
      }
    }
    return bytes;
  }

  *#encode(type: MessageType<object>, message: object): Pieces<Uint8Array> {
    for (const part of partsOf(type, message)) {
      if (part.fields !== null) {
        yield type.encode(part.fields);
        continue;
      }
      const { field, value } = part;
      if (value instanceof StreamedList && value.nextEncoded !== undefined) {
        for (let piece = value.nextEncoded(); piece !== null; piece = value.nextEncoded()) {
          yield piece;
          yield null;
        }
      } else if (isDeep(field)) {
        for (const inner of elementsOf(field, value)) {
          yield tagOf(field);
          yield varintOf(this.#lengths.get(inner) as number);
          yield* this.#encode((field.messageType as () => MessageType<object>)(), inner);
        }
      } else {
        for (const elements of slicesOf(field, value)) {
          yield type.encode(only(type, field, elements));
          if (isStep(value, elements)) yield null;
        }
      }
    }
  }
}

function isStep(list: object, elements: Elements): boolean {
  return list instanceof StreamedList || elements.length > SMALL_ELEMENTS;
}

function* joined<Piece extends Uint8Array | string>(
  pieces: Pieces<Piece>,
  join: (pieces: Piece[]) => Piece,
): Generator<Piece, void> {
  let waiting: Piece[] = [];
  let length = 0;
  const take = (): Piece => {
    const taken = waiting;
    waiting = [];
    length = 0;
    return taken.length === 1 ? (taken[0] as Piece) : join(taken);
  };
  for (const piece of pieces) {
    if (piece !== null) {
      // Joining would copy a large piece.
      if (piece.length >= SMALL_PIECE && waiting.length > 0) yield take();
      waiting.push(piece);
      length += piece.length;
      if (length < SMALL_PIECE) continue;
    }
    if (waiting.length > 0) yield take();
  }
  if (waiting.length > 0) yield take();
}

function* jsonOf(type: MessageType<object>, message: object): Pieces<string> {
  let separator = '{';
  for (const part of partsOf(type, message)) {
    if (part.fields !== null) {
      const text = JSON.stringify(toJson(type, part.fields)).slice(1, -1);
      if (text === '') continue;
      yield `${separator}${text}`;
    } else {
      const { field, value } = part;
      yield `${separator}${JSON.stringify(field.name)}:`;
      if (!field.repeated) yield* jsonOf((field.messageType as () => MessageType<object>)(), value);
      else yield* jsonListOf(type, field, value);
    }
    separator = ',';
  }
  yield separator === '{' ? '{}' : '}';
}

function* jsonListOf(type: MessageType<object>, field: FieldDescriptor, value: object): Pieces<string> {
  let separator = '[';
  if (isDeep(field)) {
    for (const inner of value as Elements) {
      yield separator;
      yield* jsonOf((field.messageType as () => MessageType<object>)(), inner as object);
      separator = ',';
    }
  } else {
    for (const elements of slicesOf(field, value)) {
      const list = toJson(type, only(type, field, elements))[field.name] ?? [];
      const text = JSON.stringify(list).slice(1, -1);
      yield text === '' ? '' : `${separator}${text}`;
      if (text !== '') separator = ',';
      if (isStep(value, elements)) yield null;
    }
  }
  yield separator === '[' ? '[]' : ']';
}

/** In the order of the fields' numbers. */
function* partsOf(type: MessageType<object>, message: object): Generator<Part, void> {
  let together: Record<string, unknown> = {};
  for (const field of type.fields) {
    const value = (message as Fields)[field.localName];
    if (isDivided(field, value)) {
      yield { fields: type.create(together) };
      together = {};
      yield { fields: null, field, value };
    } else {
      together[field.localName] = value;
    }
  }
  yield { fields: type.create(together) };
}

function isDivided(field: FieldDescriptor, value: unknown): value is object {
  if (value instanceof StreamedList) return true;
  if (field.repeated) return (value as Elements).length > 0 && field.type !== 'enum';
  return value !== undefined && isDeep(field);
}

/** Whether its messages may have lists themselves. */
function isDeep({ messageType }: FieldDescriptor): boolean {
  return messageType !== undefined && hasLists(messageType());
}

function elementsOf({ repeated }: FieldDescriptor, value: object): readonly object[] {
  return repeated ? (value as readonly object[]) : [value];
}

function* slicesOf(field: FieldDescriptor, list: object): Generator<Elements, void> {
  if (list instanceof StreamedList) {
    for (let elements = list.next(); elements !== null; elements = list.next()) yield elements;
    return;
  }
  const elements = list as Elements;
  let [from, bytes] = [0, 0];
  for (let at = 0; at < elements.length; at++) {
    const size = sizeOf(field, elements[at] as object);
    if (at > from && (bytes + size > PIECE_BYTES || at - from === PIECE_ELEMENTS)) {
      yield elements.slice(from, at);
      [from, bytes] = [at, 0];
    }
    bytes += size;
  }
  yield elements.slice(from);
}

function sizeOf({ messageType }: FieldDescriptor, element: object | string): number {
  return messageType === undefined ? (element as string).length : messageType().sizeOf(element as object);
}

/** A message with nothing but these elements. */
function only(type: MessageType<object>, { localName }: FieldDescriptor, elements: Elements): object {
  return type.create({ [localName]: elements });
}

/** What stands before the length of an element. */
function tagOf({ number }: FieldDescriptor): Uint8Array {
  return varintOf((number << 3) | LENGTH_DELIMITED);
}

function varintOf(value: number): Uint8Array {
  const writer = new WireWriter(MAX_VARINT_BYTES);
  writer.varint32(value);
  return writer.take();
}
