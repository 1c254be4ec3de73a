/**
 * Writes to one file on a thread of its own. Node's pool for file operations has four threads, and a data disk that hangs
 * can hold them all, just when the log has to say so. The thread starts with the first write, and exits when it is idle.
 */
import { writeSync } from 'node:fs';
import { Worker } from 'node:worker_threads';

const IDLE_MS = 30_000;

/** Both threads share this state of a write. Whichever changes it from `posted` owns the bytes. */
const State = { posted: 0, running: 1, ended: 2, takenBack: 3 } as const;

const PROGRAM = `
  const { writeSync } = require('node:fs');
  const { parentPort, workerData: { descriptor, State } } = require('node:worker_threads');
  parentPort.on('message', ({ bytes, state }) => {
    if (Atomics.compareExchange(state, 0, State.posted, State.running) !== State.posted) return;
    let result;
    try {
      result = { written: writeSync(descriptor, bytes) };
    } catch ({ code, message }) {
      result = { written: 0, failure: { code, message } };
    }
    Atomics.store(state, 0, State.ended);
    Atomics.notify(state, 0);
    parentPort.postMessage(result);
  });
`;

interface Result {
  readonly written: number;
  readonly failure?: { readonly code: string; readonly message: string };
}

type Done = (error: Error | null, written: number) => void;

interface Write {
  readonly bytes: Uint8Array;
  readonly state: Int32Array;
  readonly done: Done;
}

export class WriteThread {
  readonly #descriptor: number;
  #worker: Worker | null = null;
  #idleTimer: NodeJS.Timeout | undefined;
  #write: Write | null = null;

  constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** One write at a time. `done` is called later, unless the write is taken back. */
  write(bytes: Uint8Array, done: Done): void {
    const state = new Int32Array(new SharedArrayBuffer(4));
    this.#write = { bytes, state, done };
    clearTimeout(this.#idleTimer);
    try {
      this.#worker ??= this.#start();
      this.#worker.postMessage({ bytes, state });
    } catch {
      queueMicrotask(() => this.#writeWithoutThread());
    }
  }

  /** Returns the bytes of a write that has not begun, and cancels it. Blocks up to `waitMs` for one that has begun. */
  takeBack(waitMs: number): Uint8Array | null {
    if (this.#write === null) return null;
    const { bytes, state } = this.#write;
    if (Atomics.compareExchange(state, 0, State.posted, State.takenBack) !== State.posted) {
      Atomics.wait(state, 0, State.running, waitMs);
      return null;
    }
    this.#release();
    return bytes;
  }

  #start(): Worker {
    // Without the options of the process, such as a loader, and without touching its standard streams.
    const isolated = { execArgv: [], env: {}, stdout: true, stderr: true };
    const worker = new Worker(PROGRAM, {
      eval: true,
      workerData: { descriptor: this.#descriptor, State },
      ...isolated,
    });
    worker.on('message', ({ written, failure }: Result) =>
      this.#end(failure ? Object.assign(new Error(failure.message), failure) : null, written),
    );
    worker.on('error', () => {
      if (this.#worker !== worker) return;
      this.#worker = null;
      this.#writeWithoutThread();
    });
    worker.unref();
    return worker;
  }

  /** A process that cannot start a thread still needs its log, even if it then waits for the disk. */
  #writeWithoutThread(): void {
    if (this.#write === null) return;
    let written = 0;
    let failure: Error | null = null;
    try {
      written = writeSync(this.#descriptor, this.#write.bytes);
    } catch (error) {
      failure = error as Error;
    }
    this.#end(failure, written);
  }

  #end(error: Error | null, written: number): void {
    const write = this.#write;
    this.#release();
    write?.done(error, written);
  }

  #release(): void {
    this.#write = null;
    this.#idleTimer = setTimeout(() => {
      void this.#worker?.terminate();
      this.#worker = null;
    }, IDLE_MS).unref();
  }
}
