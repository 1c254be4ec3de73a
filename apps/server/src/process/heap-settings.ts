/**
 * How the server's process collects garbage and compiles code. For the program, not for the library: V8 has one set of
 * flags. They are set once, before the server is loaded: V8 does not expect them to change while it works.
 */
import type { Memory } from '@understudy/mvcc';

/** Below this limit for the state, the old generation has no capacity for a young one of the usual size. */
const SMALL_HEAP_BYTES = 16 * 1024 * 1024;
/** The limit for the state in a container of some 700 MiB. */
const SMALL_CONTAINER_BYTES = 256 * 1024 * 1024;

/** The flags to set. Those that `nodeOptions` has already are left as they are. */
export function heapFlags({ heapBytes, totalBytes }: Memory, nodeOptions: string): string[] {
  const flags = [
    // By itself, V8 collects the old generation every few seconds under few writes, with threads that compete with the
    // commits. Buffers count as growth, and young ones are collected only at 32 MiB. With less headroom than that, a load of
    // large values has the whole heap marked several times a second, which takes a third of the processor time.
    '--heap-growing-percent=300',
    // By default V8 places objects straight into the old generation if many of their kind survived, as those of a long
    // answer may. There they keep what they refer to, so that the young generation is full of garbage. Measured on a
    // range of 400,000 keys: the longest turn of the event loop is 30 ms instead of 12 ms; puts cost the same.
    '--no-allocation-site-pretenuring',
    // If the young generation does not fit into what is free in the old one, V8 collects both each time.
    ...(heapBytes < SMALL_HEAP_BYTES ? ['--semi-space-growth-factor=1'] : []),
    // On a busy machine, the thread that frees dead buffers falls behind by more than a small container has to spare.
    ...(totalBytes < SMALL_CONTAINER_BYTES ? ['--no-concurrent-array-buffer-sweeping'] : []),
  ];
  const given = nodeOptions.replaceAll('_', '-');
  return flags.filter((flag) => !given.includes(flag.replace(/^--(no-)?|=.*/g, '')));
}
