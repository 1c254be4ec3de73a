/** The option `initial` of a definition. */

import { invalidArgument } from '../../runtime/errors.js';
import { decodeValue, encodeValue } from './encoding.js';
import { InitialShape } from './legacy/initial-shape.js';
import type { Fields } from './paths.js';

export class Initial {
  /** Must not be changed. */
  readonly value: Fields;
  readonly shape: InitialShape;
  readonly #bytes: Uint8Array;

  /** Throws `invalid-argument`. */
  constructor(value: object) {
    if (Object(value) !== value) throw invalidArgument('initial', 'must be an object of plain data');
    this.#bytes = encodeValue('initial', value, ['everything', 'content', 'methods', 'prototype']);
    this.value = this.create();
    this.shape = new InitialShape(this.value);
  }

  create<Data = Fields>(): Data {
    return decodeValue(this.#bytes);
  }
}
