/** Reads the damaged states that this member keeps. Each is opened at its first use, and closed once it is discarded. */
import { basename } from 'node:path';
import { RpcError, StatusCode } from '@understudy/protocol';
import { openDamagedState, type RecordSource, type StateDirectory } from '@understudy/state-machine';

export class SetAsideStates {
  readonly #directory: StateDirectory;
  readonly #opened = new Map<string, ReturnType<typeof openDamagedState>>();
  #isClosed = false;

  constructor(directory: StateDirectory) {
    this.#directory = directory;
  }

  get names(): string[] {
    return this.#paths.map((path) => basename(path));
  }

  /** The name may come from a peer, so it is never made into a path. */
  async open(name: string): Promise<RecordSource> {
    const path = this.#paths.find((each) => basename(each) === name);
    if (path === undefined) throw new RpcError(StatusCode.NOT_FOUND, 'understudy: no such state is set aside');
    const opening = this.#opened.get(path) ?? openDamagedState(this.#directory.disk, path);
    this.#opened.set(path, opening);
    return opening.catch((error: unknown) => {
      this.#opened.delete(path);
      throw error;
    });
  }

  /** Open files would keep the disk space of a deleted state. */
  closeDiscarded(): void {
    for (const [path, opening] of this.#opened) {
      if (this.#paths.includes(path)) continue;
      this.#opened.delete(path);
      // The state was only read, so a failure to close it loses nothing.
      opening.then((source) => source.close()).catch(() => undefined);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.closeDiscarded();
  }

  get #paths(): readonly string[] {
    return this.#isClosed ? [] : this.#directory.damaged;
  }
}
