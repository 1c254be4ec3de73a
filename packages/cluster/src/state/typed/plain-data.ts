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

/** Node 22 does not read a `Float16Array`. */
const CLONED_CLASS =
  /^(Object|Map|Set|Date|RegExp|Number|String|Boolean|BigInt|ArrayBuffer|DataView|(?!Float16)\w*Array|\w*Error)$/;
/** An error has these fields although `Object.keys` does not list them. No clone of them is the same on every Node. */
const HIDDEN_ERROR_FIELDS = ['cause', 'errors', 'suppressed'];

export interface Flaw {
  readonly loss: Loss;
  /** A sentence that begins with the path. */
  readonly text: string;
}

export interface Finding {
  readonly loss: Loss;
  /** What the value is, such as `a function`. */
  readonly what: string;
}

export const GETTER: Finding = { loss: 'getter', what: 'a getter' };

/** An app that calls no method may never notice a lost prototype. */
export function isHarmful({ loss }: Pick<Finding, 'loss'>): boolean {
  return loss !== 'prototype';
}

export function sentenceOf(path: string, { loss, what }: Finding): string {
  return `${path} is ${what}, which ${LOSSES[loss]}`;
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
      const { loss } = finding;
      const isWorse = this.flaw === null || ALL_LOSSES.indexOf(loss) < ALL_LOSSES.indexOf(this.flaw.loss);
      if (isWorse && losses.includes(loss)) this.flaw = { loss, text: sentenceOf(this.walk.path, finding) };
    };
    this.walk = new Walk(root, name, {
      begin(value, parent, key) {
        note(examine(value));
        if (typeof key === 'string' && Object.getOwnPropertyDescriptor(parent, key)?.get) note(GETTER);
        return '';
      },
    });
  }
}

/** Looks at the value itself, and not at its parts. */
export function examine(value: unknown): Finding | null {
  if (typeof value === 'function' || typeof value === 'symbol')
    return { loss: 'everything', what: `a ${typeof value}` };
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return null;
  if (types.isProxy(value)) return { loss: 'everything', what: 'a proxy' };
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === Array.prototype) return null;
  if (prototype === Object.prototype) return symbolKeyIn(value);
  if (prototype === null) return symbolKeyIn(value) ?? { loss: 'prototype', what: 'an object without a prototype' };
  const finding = examineClass(prototype);
  if (finding?.loss === 'everything' || finding?.loss === 'content') return finding;
  if (Array.isArray(value) || ArrayBuffer.isView(value) || types.isStringObject(value)) return finding;
  if (types.isRegExp(value) && hasNewSyntax(value))
    return { loss: 'everything', what: 'a regular expression that Node 22 does not read' };
  const field = Object.keys(value)[0] ?? hiddenFieldOf(value);
  if (types.isMap(value) || types.isSet(value) || isScalar(value))
    return field === undefined
      ? finding
      : { loss: 'content', what: `${instanceOf(prototype)} with the field ${field}` };
  // Methods without any field work on data that is kept elsewhere.
  if (finding?.loss === 'methods' && field === undefined) return { ...finding, loss: 'content' };
  return symbolKeyIn(value) ?? finding;
}

function hiddenFieldOf(value: object): string | undefined {
  return types.isNativeError(value) ? HIDDEN_ERROR_FIELDS.find((name) => Object.hasOwn(value, name)) : undefined;
}

/** Whether it has a group with modifiers, such as `(?i:a)`, or two groups with one name. */
function hasNewSyntax({ source }: RegExp): boolean {
  const groups = source.replaceAll(/\\./gs, '_').replaceAll(/\[[^\]]*\]/g, '_');
  const names = groups.match(/\(\?<[^=!>][^>]*>/g) ?? [];
  return /\(\?[ims-]+:/.test(groups) || new Set(names).size < names.length;
}

function symbolKeyIn(value: object): Finding | null {
  const key = Object.getOwnPropertySymbols(value).find(
    (one) => Object.getOwnPropertyDescriptor(value, one)?.enumerable,
  );
  return key === undefined ? null : symbolKeyFinding(key);
}

export function symbolKeyFinding(key: symbol): Finding {
  return { loss: 'content', what: `an object with the key ${String(key)}` };
}

const examined = new WeakMap<object, Finding | null>();

function examineClass(prototype: object): Finding | null {
  if (!examined.has(prototype)) {
    const losses = lossesOf(prototype);
    const worst = ALL_LOSSES.find((loss) => losses.includes(loss));
    examined.set(prototype, worst === undefined ? null : { loss: worst, what: instanceOf(prototype) });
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
