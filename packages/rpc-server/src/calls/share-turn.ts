import { reserveTurn } from '@understudy/protocol/internal';

/** To be awaited between the steps of long work, so that heartbeats and other calls are not delayed. A step must be short. */
export function shareTurn(): Promise<void> | undefined {
  return reserveTurn();
}
