/**
 * Verifies the bcrypt hashes of users that were restored from etcd. The library is JavaScript and takes about 100 ms, so
 * it runs in a thread. A thread cannot import from the server's bundle: it loads the library from its package.
 */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';

/** At a cost above 20, a login would take minutes. */
const BCRYPT_HASH = /^\$2[aby]\$(0[4-9]|1\d|20)\$[./A-Za-z0-9]{53}$/;
/** A thread takes some 10 MB, and logins are rare. */
const IDLE_MS = 10_000;
const PROGRAM = `
  const { parentPort, workerData } = require('node:worker_threads');
  const { compareSync } = require(workerData);
  parentPort.on('message', ({ password, hash }) => parentPort.postMessage(compareSync(password, hash)));
`;

export function isBcryptHash(hash: string): boolean {
  return BCRYPT_HASH.test(hash);
}

/** Each check in progress has a thread of its own; the caller limits their number. An idle thread exits by itself. */
export class Bcrypt {
  /** The idle threads, each with the timer that stops it. */
  readonly #idle = new Map<Worker, NodeJS.Timeout>();

  async matches(password: string, hash: string): Promise<boolean> {
    const worker = this.#take();
    worker.ref();
    worker.postMessage({ password, hash });
    // If it fails, the thread has ended.
    const [right] = await once(worker, 'message');
    worker.unref();
    const end = (): void => {
      this.#idle.delete(worker);
      void worker.terminate();
    };
    this.#idle.set(worker, setTimeout(end, IDLE_MS).unref());
    return right === true;
  }

  #take(): Worker {
    for (const [worker, timer] of this.#idle) {
      clearTimeout(timer);
      this.#idle.delete(worker);
      return worker;
    }
    const library = createRequire(join(import.meta.dirname, 'index.js')).resolve('bcryptjs');
    // Without the options of the process, such as a loader or the input type.
    return new Worker(PROGRAM, { eval: true, workerData: library, execArgv: [] });
  }
}
