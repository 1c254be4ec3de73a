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

/** The globals that are replaced while a command runs. */
interface Globals {
  readonly Date: DateConstructor;
  readonly dateConstructor: object;
  readonly now: () => number;
  readonly random: () => number;
  readonly clone: typeof structuredClone;
  readonly writeValue: Serializer['writeValue'];
}

/** The innermost call of `runInContext`; null outside one. */
let active: { readonly context: CommandContext; readonly copier: Copier } | null = null;
let cached: { readonly real: Globals; readonly replaced: Globals } | null = null;

/**
 * Runs `work` with the time and the random numbers of the entry. V8 clones no view, so `structuredClone` and
 * `v8.serialize` get copies meanwhile.
 */
export function runInContext<Value>(context: CommandContext, copier: Copier, work: () => Value): Value {
  const outer = active;
  // A test's fake timers may replace a global at any time.
  if (cached === null || !areInstalled(cached.real)) {
    const real = installedGlobals();
    cached = { real, replaced: replacementsOf(real) };
  }
  const { real, replaced } = cached;
  active = { context, copier };
  install(replaced, real.Date);
  try {
    return work();
  } finally {
    active = outer;
    install(real, real.Date);
  }
}

function installedGlobals(): Globals {
  const { writeValue } = Serializer.prototype;
  const dateConstructor = Date.prototype.constructor;
  return { Date, dateConstructor, now: Date.now, random: Math.random, clone: structuredClone, writeValue };
}

function areInstalled(globals: Globals): boolean {
  return (
    globals.Date === Date &&
    globals.now === Date.now &&
    globals.random === Math.random &&
    globals.clone === structuredClone &&
    globals.writeValue === Serializer.prototype.writeValue
  );
}

function install(globals: Globals, realDate: DateConstructor): void {
  globalThis.Date = globals.Date;
  realDate.prototype.constructor = globals.dateConstructor as DateConstructor;
  realDate.now = globals.now;
  Math.random = globals.random;
  globalThis.structuredClone = globals.clone;
  Serializer.prototype.writeValue = globals.writeValue;
}

/** A module that a command loads may keep these, so they act like the real ones outside a command. */
function replacementsOf(real: Globals): Globals {
  const { now, random, clone, writeValue } = real;
  const present = (): unknown[] => (active === null ? [] : [active.context.time]);
  const copy = <Value>(value: Value): Value => (active === null ? value : active.copier.copy(value));
  const date: DateConstructor = new Proxy(real.Date, {
    apply: (target) => String(Reflect.construct(target, present())),
    construct: (target, parameters, subclass) =>
      Reflect.construct(
        target,
        parameters.length === 0 ? present() : parameters,
        subclass === date ? target : subclass,
      ),
  });
  return {
    Date: date,
    dateConstructor: date,
    now: () => (active === null ? now() : active.context.time),
    random: () => (active === null ? random() : active.context.random()),
    clone: (value, options) => clone(copy(value), options),
    writeValue(this: Serializer, value) {
      return writeValue.call(this, copy(value));
    },
  };
}
