// Callers that pass the same lease have the same key in a queue, which is how a restarted process resumes its place.
// The cluster cannot tell them apart, so within a process they take turns: only the entry that has the turn writes or
// deletes the key. That holds across clients and namespaces.
import { checkSignal } from '../contracts/arguments.js';
import { type Slot, Slots } from './slots.js';

const PROCESS = {};
const turns = new Slots(1);

export class KeyTurn {
  private readonly storedKey: string;
  private slot: Slot | undefined = undefined;

  constructor(storedKey: string) {
    this.storedKey = storedKey;
  }

  /** @throws ClientError CANCELLED by the signal */
  async take(signal: AbortSignal): Promise<void> {
    checkSignal(signal);
    this.slot = await turns.take(PROCESS, this.storedKey, signal);
  }

  /** False if another entry has the turn. */
  takeIfFree(): boolean {
    this.slot ??= turns.takeIfFree(PROCESS, this.storedKey);
    return this.slot !== undefined;
  }

  /** Does nothing without the turn. */
  pass(): void {
    this.slot?.free();
    this.slot = undefined;
  }
}
