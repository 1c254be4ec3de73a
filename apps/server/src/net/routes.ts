/** What the system's addresses and routes say about the way to another machine. Addresses have no brackets. */

import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { BlockList, connect, isIPv6 } from 'node:net';
import { interfaceAddresses } from './address-kinds.js';

const ANSWER_TIMEOUT_MS = 1000;
/** The system falls back to these while an interface has no address of its own. */
const FALLBACK_SOURCE = /^(0\.0\.0\.0$|::1?$|fe80:|127\.)/;

export interface Destination {
  readonly address: string;
  readonly port: number;
}

/** The local address from which the system would send there; nothing is sent. Null if there is no route. */
export async function sourceFor({ address, port }: Destination): Promise<string | null> {
  const source = await withSocket(address, async (socket) => {
    socket.connect(port, address);
    await once(socket, 'connect');
    return socket.address().address;
  });
  return source !== null && FALLBACK_SOURCE.test(source) && !FALLBACK_SOURCE.test(address) ? null : source;
}

/** An interface has a new IPv6 address a moment before a port can be bound to it. */
export async function canBind(address: string): Promise<boolean> {
  return (await withSocket(address, (socket) => once(socket.bind(0, address), 'listening'))) !== null;
}

/** Whether `own` is the address of an interface whose subnet contains `other`. */
export function sharesSubnet(own: string, other: string): boolean {
  const prefix = interfaceAddresses()
    .find(({ address }) => address === own)
    ?.cidr?.split('/')[1];
  if (prefix === undefined) return false;
  const subnet = new BlockList();
  subnet.addSubnet(own, Number(prefix), familyOf(own));
  return subnet.check(other, familyOf(other));
}

/** Whether the host answers a connection from `own`. A refusal is an answer, so no server needs to run there. */
export async function answersFrom(own: string, { address, port }: Destination): Promise<boolean> {
  const socket = connect({ host: address, port, localAddress: own });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS) });
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED';
  } finally {
    socket.destroy();
  }
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIPv6(address) ? 'ipv6' : 'ipv4';
}

/** Null if `use` fails. */
async function withSocket<Result>(address: string, use: (socket: Socket) => Promise<Result>): Promise<Result | null> {
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
  try {
    return await use(socket);
  } catch {
    return null;
  } finally {
    socket.close();
  }
}
