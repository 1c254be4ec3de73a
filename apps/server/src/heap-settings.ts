/** How the server's process collects garbage. For the program, not for the library: V8 has one set of flags. */
import { setFlagsFromString } from 'node:v8';
import { memoryLimitOf, processMemory } from './memory-limit.js';
import { paceOldGeneration } from './old-generation.js';
import { limitYoungGeneration } from './young-generation.js';

/** To be called after the start: once a flag has changed, V8 refuses cached code, also that of Node's own modules. */
export function tuneHeap(): void {
  paceOldGeneration();
  // By default V8 places objects straight into the old generation if many of their kind survived, as those of a long answer
  // may. There they keep what they refer to, so that the young generation is full of garbage. Measured on a range of 400,000
  // keys: the longest turn of the event loop is 30 ms instead of 12 ms; puts cost the same.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // The most that Node 20 uses by itself; Node 24 uses more. Measured with Node 24, after 60,000 puts: a member takes 201 MB
  // instead of 284, and a put up to a tenth more processor time.
  // A small heap gets less: if the young generation does not fit into what is free in the old one, V8 collects both each time.
  limitYoungGeneration(Math.min(32 * 1024 * 1024, 2 * memoryLimitOf(processMemory()).heapBytes));
}
