/**
 * Virtual time for code with promises and timers. During a run, Node's clocks, timers and random numbers are those of a
 * `VirtualClock` and a seed, for every package, including third-party ones such as `ws`. All work that follows from an
 * event is finished before the next event, so the same seed gives the same run. Everything is restored afterwards.
 */
import crypto from 'node:crypto';
import http from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import perfHooks from 'node:perf_hooks';
import timersPromises from 'node:timers/promises';
import zlib from 'node:zlib';
import type { Random } from '../random.js';
import type { VirtualClock } from '../virtual-clock.js';
import { COMMON_CLOCKS, ofThisProcess, type ProcessClocks, VirtualProcess } from './virtual-process.js';

type Owner = Record<string, unknown>;

const realImmediate = setImmediate;
const EVENTS_A_TURN = 64;
/** Node runs a timer with a longer delay after one millisecond. */
const LONGEST_DELAY_MS = 2 ** 31 - 1;

/** Node's own timers, each with its owner and name. */
const REAL_TIMERS = [
  ...['setTimeout', 'setImmediate', 'setInterval', 'clearTimeout', 'clearInterval', 'clearImmediate'].map(
    (name) => [globalThis as unknown as Owner, name] as const,
  ),
  ...['setTimeout', 'setImmediate'].map((name) => [timersPromises as Owner, name] as const),
].map(([owner, name]) => ({ owner, name, value: owner[name] }));

/** Belongs to the process that sets it. */
class VirtualTimer {
  over = false;
  private readonly process = VirtualProcess.current;

  constructor(private readonly work: () => void) {}

  readonly expire = (): void => {
    if (this.over) return;
    if (this.process === null) this.fire();
    else this.process.run(this.fire);
  };

  unref(): this {
    return this;
  }

  ref(): this {
    return this;
  }

  hasRef(): boolean {
    return !this.over;
  }

  /** It may have been cleared during a pause of the process. */
  private readonly fire = (): void => {
    if (!this.over) this.work();
  };
}

/** Resolves when everything has happened that follows without time passing. */
export function settled(): Promise<void> {
  return new Promise((resolve) => realImmediate(() => resolve()));
}

/**
 * Runs events until this time. All work that follows from an event without time passing is done before the next one:
 * Node finishes it between two immediates. Many are set at a time, since each turn of Node's event loop asks the system for
 * I/O.
 */
export function advance(clock: VirtualClock, untilMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    let isOver = false;
    const end = (settle: () => void): void => {
      isOver = true;
      settle();
    };
    const step = (): void => {
      if (isOver) return;
      VirtualProcess.current = null;
      try {
        if (!clock.step(untilMs)) end(resolve);
      } catch (error) {
        end(() => reject(error));
      }
    };
    const turn = (): void => {
      if (isOver) return;
      for (let event = 0; event < EVENTS_A_TURN; event++) realImmediate(step);
      realImmediate(turn);
    };
    turn();
  });
}

/** For work on the system's disk, between two events. The virtual time stands still; random numbers stay seeded. */
export async function withRealTimers<T>(work: () => Promise<T>): Promise<T> {
  const virtual = REAL_TIMERS.map(({ name, owner }) => ({ owner, name, value: owner[name] }));
  const use = (timers: typeof virtual): void => {
    for (const { name, owner, value } of timers) owner[name] = value;
    syncBuiltinESMExports();
  };
  use(REAL_TIMERS);
  try {
    return await work();
  } finally {
    use(virtual);
  }
}

export async function onVirtualTime<T>(clock: VirtualClock, random: Random, run: () => Promise<T>): Promise<T> {
  const restore: (() => void)[] = [];
  const define = (owner: object, name: PropertyKey, virtual: PropertyDescriptor): void => {
    const descriptor = Object.getOwnPropertyDescriptor(owner, name);
    Object.defineProperty(owner, name, { ...virtual, configurable: true });
    restore.push(() => {
      if (descriptor === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, descriptor);
    });
  };
  const replace = (owner: object, name: string, value: unknown): void => define(owner, name, { value, writable: true });
  // The scheduler's lanes. A process that is killed in its turn would keep it, and long work everywhere would wait for ever.
  define(globalThis, Symbol.for('understudy.scheduler'), valueOfEachProcess());
  for (const [name, value] of Object.entries(timersOn(clock))) replace(globalThis, name, value);
  replace(timersPromises, 'setTimeout', delayOn(clock));
  replace(timersPromises, 'setImmediate', () => delayOn(clock)(0));
  replace(AbortSignal, 'timeout', timeoutOn(clock));
  replace(performance, 'now', () => clocks().monotonicMs + clock.now);
  replace(Date, 'now', () => Math.floor(clocks().epochMs + clock.now));
  replace(Math, 'random', () => random.unit());
  replace(net.Socket.prototype, 'connect', () => {
    throw new Error('a machine uses the network of the system');
  });
  const { createServer } = http;
  // Node checks the connections of a server with its own timer, until the server closes.
  replace(http, 'createServer', (...args: Parameters<typeof createServer>) => {
    const server = createServer(...args);
    VirtualProcess.current?.owns(() => server.close());
    return server;
  });
  // It would measure the real process, is not read here, and one for each server would cost a lot.
  replace(perfHooks, 'monitorEventLoopDelay', () => new IdleMonitor());
  replace(perfHooks, 'PerformanceObserver', IdleMonitor);
  replace(crypto, 'randomInt', (from: number, to: number) => from + random.below(to - from));
  replace(crypto, 'randomBytes', (size: number) => Buffer.from(random.hex(2 * size), 'hex'));
  replace(zlib, 'deflateRaw', inThisThread(zlib.deflateRawSync));
  replace(zlib, 'inflateRaw', inThisThread(zlib.inflateRawSync));
  syncBuiltinESMExports();
  try {
    return await run();
  } finally {
    for (let i = restore.length - 1; i >= 0; i--) restore[i]?.();
    syncBuiltinESMExports();
  }
}

/** The driver of the simulation has one too. */
function valueOfEachProcess(): PropertyDescriptor {
  const values = new Map<VirtualProcess | null, unknown>();
  return {
    get: () => values.get(VirtualProcess.current),
    set: (value) => values.set(VirtualProcess.current, value),
  };
}

function clocks(): ProcessClocks {
  return VirtualProcess.current?.clocks ?? COMMON_CLOCKS;
}

/** A delay that Node would not keep ends the run, in an event of its own: a server might catch the error. */
function after(clock: VirtualClock, delayMs: number, expire: () => void): void {
  if (delayMs <= LONGEST_DELAY_MS) {
    clock.after(Math.max(0, delayMs), expire);
    return;
  }
  const error = new Error(`a timer is set to ${delayMs} ms; Node would run it at once`);
  clock.after(0, () => {
    throw error;
  });
}

function timersOn(clock: VirtualClock): Owner {
  const once = (work: (...args: unknown[]) => void, delayMs = 0, ...args: unknown[]): VirtualTimer => {
    const timer = new VirtualTimer(() => {
      timer.over = true;
      work(...args);
    });
    after(clock, delayMs, timer.expire);
    return timer;
  };
  const repeated = (work: () => void, everyMs: number): VirtualTimer => {
    const timer = new VirtualTimer(() => {
      clock.after(everyMs, timer.expire);
      work();
    });
    after(clock, everyMs, timer.expire);
    return timer;
  };
  const clear = (timer: VirtualTimer | null | undefined): void => {
    if (timer instanceof VirtualTimer) timer.over = true;
  };
  return {
    setTimeout: once,
    setImmediate: (work: () => void, ...args: unknown[]) => once(work, 0, ...args),
    setInterval: repeated,
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };
}

/** Work in Node's thread pool would finish during any later event. */
function inThisThread(convert: typeof zlib.deflateRawSync) {
  return (input: Uint8Array, options: zlib.ZlibOptions, done: (error: unknown, output?: Buffer) => void): void => {
    Promise.resolve()
      .then(() => convert(input, options))
      .then((output) => done(null, output), done);
  };
}

class IdleMonitor {
  enable(): void {}
  disable(): void {}
  reset(): void {}
  observe(): void {}
}

/** `AbortSignal.timeout` */
function timeoutOn(clock: VirtualClock): (ms: number) => AbortSignal {
  return (ms) => {
    const controller = new AbortController();
    const over = (): void => controller.abort(new DOMException('the operation timed out', 'TimeoutError'));
    after(clock, ms, ofThisProcess(over));
    return controller.signal;
  };
}

/** Of `node:timers/promises`. */
function delayOn(clock: VirtualClock) {
  return (delayMs: number, value?: unknown, { signal }: { signal?: AbortSignal } = {}): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const aborted = (): void => reject(signal?.reason as Error);
      if (signal?.aborted === true) return aborted();
      signal?.addEventListener('abort', aborted, { once: true });
      const over = ofThisProcess(() => {
        signal?.removeEventListener('abort', aborted);
        resolve(value);
      });
      after(clock, delayMs, over);
    });
}
