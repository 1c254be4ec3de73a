/** Runs synchronous code with the clock and the random numbers of another machine. */

export interface OtherMachine {
  readonly nowMs: number;
  /** What `Math.random` returns at first. */
  readonly random: number;
}

/** They differ in every field of a date, and lie on both sides of any likely deadline or probability. */
export const OTHER_MACHINES: readonly OtherMachine[] = [
  { nowMs: Date.UTC(1971, 0, 4, 3, 10, 11, 12), random: 1e-9 },
  { nowMs: Date.UTC(2199, 7, 17, 14, 41, 42, 543), random: 1 - 1e-9 },
];

/** Later numbers are real, so that a loop that waits for another one ends. */
const FIXED_NUMBERS = 16;

export function runOn<Value>({ nowMs, random }: OtherMachine, work: () => Value): Value {
  const real = { Date, now: Date.now, random: Math.random, elapsed: performance.now };
  let numbers = 0;
  Date.now = () => nowMs;
  performance.now = () => nowMs;
  Math.random = () => (numbers++ < FIXED_NUMBERS ? random : real.random());
  globalThis.Date = new Proxy(Date, {
    apply: () => new real.Date(nowMs).toString(),
    construct: (target, args, newTarget) => Reflect.construct(target, args.length === 0 ? [nowMs] : args, newTarget),
  });
  try {
    return work();
  } finally {
    globalThis.Date = real.Date;
    Date.now = real.now;
    performance.now = real.elapsed;
    Math.random = real.random;
  }
}
