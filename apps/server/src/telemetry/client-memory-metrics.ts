/** The use of the memory budget for clients, on a member and on a standby. */
import type { ClientMemory } from '@understudy/rpc-server';
import type { Registry } from 'prom-client';
import { Scraped } from './scraped.js';

export function clientMemoryRegistry(memory: ClientMemory): Registry {
  const scraped = new Scraped();
  scraped.gauge(
    'understudy_client_memory_bytes',
    'Memory that is counted for the connections, requests, answers and watches of clients.',
    () => memory.usedBytes,
  );
  scraped.gauge('understudy_client_memory_limit_bytes', 'The memory budget for clients.', () => memory.bytes);
  scraped.counter(
    'understudy_client_memory_refusals_total',
    'Calls that were refused, and answers that were dropped, because the memory budget for clients was busy.',
    () => memory.refusals,
  );
  scraped.counter(
    'understudy_client_memory_closed_connections_total',
    'Connections of clients that were closed to free memory.',
    () => memory.closedConnections,
  );
  return scraped.registry;
}
