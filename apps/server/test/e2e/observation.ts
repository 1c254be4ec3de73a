// A stream of pictures that a test can wait on.
import { Client, type ClientDeps, type ClientOptions, type ClusterPicture } from '@understudy/client';
import { waitUntil } from '@understudy/testbed';

export class Observation {
  readonly pictures: ClusterPicture[] = [];
  /** Resolves with the error that has ended the stream; undefined if it was closed. */
  readonly ended: Promise<unknown>;
  readonly #client: Client;

  constructor(deps: ClientDeps, options: ClientOptions = {}) {
    this.#client = new Client(deps, { timeoutMs: 60_000, ...options });
    this.ended = this.#read().catch((error: unknown) => error);
  }

  /** The newest picture, as soon as it is so. */
  until(what: string, isSo: (picture: ClusterPicture) => boolean): Promise<ClusterPicture> {
    return waitUntil(what, () => {
      const last = this.pictures.at(-1);
      return last !== undefined && last.lost === undefined && isSo(last) && last;
    });
  }

  async close(): Promise<void> {
    await this.#client.close();
    await this.ended;
  }

  async #read(): Promise<void> {
    for await (const picture of this.#client.ladder.observe()) this.pictures.push(picture);
  }
}

export function namesIn({ state }: ClusterPicture, role: string): string[] {
  return (state.status?.members ?? [])
    .filter((member) => member.role === role)
    .map(({ name }) => name)
    .sort();
}

export function leaderOf({ state }: ClusterPicture): string | undefined {
  return state.status?.members.find(({ isLeader }) => isLeader)?.name;
}
