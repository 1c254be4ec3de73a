/** The process of one member. It reports when a proposal has succeeded, and then answers each load from its parent. */
import { waitUntil } from '@understudy/testbed';
import { COUNTERS, type Command } from './counters.js';

export interface Load {
  /** Each waits for its result before it proposes again. */
  readonly proposers: number;
  readonly commandBytes: number;
  readonly seconds: number;
}

/** Only the leader proposes. `led` is true if it still leads afterwards. */
export type LoadResult = { readonly led: false } | { readonly led: true; readonly perSecond: number };

const [side, options = ''] = process.argv.slice(2);
process.on('disconnect', () => process.exit());
const counter = await COUNTERS[side as keyof typeof COUNTERS](JSON.parse(options));
await waitUntil('a proposal succeeds', () => counter.propose(commandOf(1)));
process.on('message', async (load: Load) => process.send?.(await run(load)));
process.send?.('ready');

function commandOf(length: number): Command {
  return { bytes: Buffer.alloc(length, 1), input: { text: 'x'.repeat(length) } };
}

async function run({ proposers, commandBytes, seconds }: Load): Promise<LoadResult> {
  if (!counter.isLeader()) return { led: false };
  const command = commandOf(commandBytes);
  const beganMs = performance.now();
  let applied = 0;
  const proposeInTurn = async (): Promise<void> => {
    for (; performance.now() - beganMs < seconds * 1000; applied += 1) await counter.propose(command);
  };
  await Promise.all(Array.from({ length: proposers }, proposeInTurn));
  return { led: counter.isLeader(), perSecond: (applied * 1000) / (performance.now() - beganMs) };
}
