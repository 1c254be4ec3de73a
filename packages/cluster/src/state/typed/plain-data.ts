/**
 * The check of plain data: it finds what a structured clone would change. It compares no prototypes but for speed, since Jest
 * gives tests other built-in classes than those of Node's modules.
 */

import { types } from 'node:util';
import { isScalar, Walk } from './walk.js';

/** What a value loses in a clone, the worst first. */
const LOSSES = {
  everything: 'cannot be saved or sent',
  content: 'loses content when it is saved or sent',
  methods: 'loses its methods when it is saved',
  getter: 'becomes a fixed value when it is saved',
  prototype: 'becomes an ordinary object when it is saved',
};
export type Loss = keyof typeof LOSSES;
export const ALL_LOSSES = Object.keys(LOSSES) as readonly Loss[];

const CLONED_CLASS =
  /^(Object|Map|Set|Date|RegExp|Number|String|Boolean|BigInt|ArrayBuffer|DataView|\w*Array|\w*Error)$/;

export interface Flaw {
  readonly loss: Loss;
  /** A sentence that begins with the path. */
  readonly text: string;
}

type Finding = readonly [Loss, what: string];

/** An app that calls no method may never notice a lost prototype. */
export function isHarmful({ loss }: Flaw): boolean {
  return loss !== 'prototype';
}

export function findFlaw(value: unknown, name: string, losses = ALL_LOSSES): Flaw | null {
  const search = new FlawSearch(value, name, losses);
  search.walk.advance(Number.POSITIVE_INFINITY);
  return search.flaw;
}

export class FlawSearch {
  /** The worst one so far. */
  flaw: Flaw | null = null;
  readonly walk: Walk;

  constructor(root: unknown, name: string, losses = ALL_LOSSES) {
    const note = (finding: Finding | null): void => {
      if (finding === null) return;
      const [loss, what] = finding;
      const isWorse = this.flaw === null || ALL_LOSSES.indexOf(loss) < ALL_LOSSES.indexOf(this.flaw.loss);
      if (isWorse && losses.includes(loss))
        this.flaw = { loss, text: `${this.walk.path} is ${what}, which ${LOSSES[loss]}` };
    };
    this.walk = new Walk(root, name, {
      begin(value, parent, key) {
        note(examine(value));
        if (typeof key === 'string' && Object.getOwnPropertyDescriptor(parent, key)?.get) note(['getter', 'a getter']);
        return '';
      },
    });
  }
}

function examine(value: unknown): Finding | null {
  if (typeof value === 'function' || typeof value === 'symbol') return ['everything', `a ${typeof value}`];
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return null;
  if (types.isProxy(value)) return ['everything', 'a proxy'];
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === Array.prototype) return null;
  if (prototype === Object.prototype) return symbolKeyIn(value);
  if (prototype === null) return ['prototype', 'an object without a prototype'];
  const finding = examineClass(prototype);
  if (finding?.[0] === 'everything' || finding?.[0] === 'content') return finding;
  if (Array.isArray(value) || ArrayBuffer.isView(value) || types.isStringObject(value)) return finding;
  const [field] = Object.keys(value);
  if (types.isMap(value) || types.isSet(value) || isScalar(value))
    return field === undefined ? finding : ['content', `${instanceOf(prototype)} with the field ${field}`];
  // Methods without any field work on data that is kept elsewhere.
  return finding?.[0] === 'methods' && field === undefined ? ['content', finding[1]] : (symbolKeyIn(value) ?? finding);
}

function symbolKeyIn(value: object): Finding | null {
  const key = Object.getOwnPropertySymbols(value).find(
    (one) => Object.getOwnPropertyDescriptor(value, one)?.enumerable,
  );
  return key === undefined ? null : ['content', `an object with the key ${String(key)}`];
}

const examined = new WeakMap<object, Finding | null>();

function examineClass(prototype: object): Finding | null {
  if (!examined.has(prototype)) {
    const losses = lossesOf(prototype);
    const worst = ALL_LOSSES.find((loss) => losses.includes(loss));
    examined.set(prototype, worst === undefined ? null : [worst, instanceOf(prototype)]);
  }
  return examined.get(prototype) ?? null;
}

/** One for each class in the chain that a clone does not keep. */
function lossesOf(prototype: object | null): Loss[] {
  if (prototype === null) return [];
  const owner = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  const source = typeof owner === 'function' ? Function.prototype.toString.call(owner) : null;
  if (source?.endsWith('{ [native code] }')) return CLONED_CLASS.test(owner.name) ? [] : ['everything'];
  const members = Reflect.ownKeys(prototype).flatMap((key) =>
    key === 'constructor' ? [] : (Object.getOwnPropertyDescriptor(prototype, key) ?? []),
  );
  // Only the source shows private fields.
  const hidesContent =
    source?.includes('this.#') ||
    members.some(({ get, value }) => get !== undefined || (source === null && typeof value !== 'function'));
  const loss = hidesContent ? 'content' : members.length > 0 ? 'methods' : 'prototype';
  return [loss, ...lossesOf(Object.getPrototypeOf(prototype))];
}

function instanceOf(prototype: object): string {
  return `an instance of ${prototype.constructor?.name || 'a class'}`;
}
