/** What a command knows of its entry, and the globals that give the same while it runs. */

import { hash } from 'node:crypto';
import { Serializer } from 'node:v8';

/** The third argument of a command. It is the same on every member, and when the log is replayed. */
export interface CommandContext {
  /** The position in the log. It grows, with gaps. */
  readonly index: number;
  /** The version of the app's rules that is in force; see the option `version`. */
  readonly version: number;
  /** When the command was proposed, in milliseconds since 1970. `Date` gives this time while the command runs. */
  readonly time: number;
  /**
   * Returns the next number from 0 to below 1, as `Math.random` does while the command runs. The numbers can be predicted,
   * so they are not for secrets.
   */
  readonly random: () => number;
}

export interface Entry extends Omit<CommandContext, 'random'> {
  /** Tells calls apart, for the seed. */
  readonly id?: string | undefined;
}

export function contextOf({ index, version, time, id = '' }: Entry): CommandContext {
  let next: (() => number) | undefined;
  const random = (): number => {
    next ??= generatorOf(hash('sha256', `${index} ${time} ${id}`, 'buffer'));
    return next();
  };
  return { index, version, time, random };
}

/** The generator sfc32. Its numbers and its seed are part of the log's format. */
function generatorOf(seed: Buffer): () => number {
  let [a, b, c, count] = [seed.readInt32LE(0), seed.readInt32LE(4), seed.readInt32LE(8), seed.readInt32LE(12)];
  const word = (): number => {
    const sum = (a + b + count) | 0;
    count = (count + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + sum) | 0;
    return sum >>> 0;
  };
  return () => ((word() >>> 5) * 2 ** 26 + (word() >>> 6)) / 2 ** 53;
}

interface Copier {
  /** Returns a deep copy without views. */
  copy<Value>(value: Value): Value;
}

/** The innermost call of `runInContext`; null outside one. */
let active: { readonly context: CommandContext; readonly copier: Copier } | null = null;
let cachedDate: { readonly real: DateConstructor; readonly fixed: DateConstructor } | null = null;

/**
 * Runs `work` with the time and the random numbers of the entry. V8 clones no view, so `structuredClone` and
 * `v8.serialize` get copies meanwhile.
 */
export function runInContext<Value>(context: CommandContext, copier: Copier, work: () => Value): Value {
  const outer = active;
  const { Date: RealDate, structuredClone: clone } = globalThis;
  const { now } = RealDate;
  const { random } = Math;
  const { writeValue } = Serializer.prototype;
  const owner = RealDate.prototype.constructor;
  const FixedDate = fixedDateOf(RealDate);
  active = { context, copier };
  // A module that the command loads may keep these functions, so they act like the real ones afterwards.
  RealDate.now = () => (active === null ? now() : active.context.time);
  Math.random = () => (active === null ? random() : active.context.random());
  globalThis.Date = FixedDate;
  RealDate.prototype.constructor = FixedDate;
  globalThis.structuredClone = (value, options) => clone(active === null ? value : active.copier.copy(value), options);
  Serializer.prototype.writeValue = function (value) {
    return writeValue.call(this, copier.copy(value));
  };
  try {
    return work();
  } finally {
    active = outer;
    RealDate.now = now;
    Math.random = random;
    globalThis.Date = RealDate;
    RealDate.prototype.constructor = owner;
    globalThis.structuredClone = clone;
    Serializer.prototype.writeValue = writeValue;
  }
}

/** A test's fake timers may replace `Date` at any time. */
function fixedDateOf(real: DateConstructor): DateConstructor {
  if (cachedDate?.real !== real) {
    const present = (): unknown[] => (active === null ? [] : [active.context.time]);
    const fixed: DateConstructor = new Proxy(real, {
      apply: () => String(Reflect.construct(real, present())),
      construct: (_real, parameters, target) =>
        Reflect.construct(real, parameters.length === 0 ? present() : parameters, target === fixed ? real : target),
    });
    cachedDate = { real, fixed };
  }
  return cachedDate.fixed;
}
