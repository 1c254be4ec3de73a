/** Keys: reads, writes and transactions. */
import type { FeatureContext } from '../dispatch/feature.js';
import { addKvService } from './kv-service.js';
import { addRangeStream } from './range-stream.js';

export function installKv({ table, member, access }: FeatureContext): void {
  addKvService(table, member);
  addRangeStream(table, member, access);
}
