/**
 * Flushes all written streams once, when the callback that wrote them and its promises are done. An immediate would wait
 * for the next round of the event loop, and a write passes here twice before it is committed.
 */
export interface Flushable {
  flush(): void;
}

export class FlushSchedule {
  #dirty: Flushable[] = [];

  add(stream: Flushable): void {
    if (this.#dirty.length === 0) process.nextTick(this.#run);
    this.#dirty.push(stream);
  }

  readonly #run = (): void => {
    const streams = this.#dirty;
    this.#dirty = [];
    for (let i = 0; i < streams.length; i += 1) (streams[i] as Flushable).flush();
  };
}
