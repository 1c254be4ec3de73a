/**
 * The network between the machines: host names, lost packets, listeners, and the results of dials. `line.ts` is a
 * connection. If packets are lost, neither side is notified.
 */
import type { LookupFunction, Server } from 'node:net';
import type { Random } from '../../random.js';
import type { VirtualClock } from '../../virtual-clock.js';
import { settled } from '../virtual-globals.js';
import type { VirtualProcess } from '../virtual-process.js';
import { Line, type LineEnd } from './line.js';
import type { Link } from './link.js';
import { VirtualSocket } from './virtual-socket.js';

/** Names in this domain are looked up. Any other is that of a host. */
const RESOLVED_DOMAIN = '.test';
const LATENCY_MS = 2;
/** After a silence, lost data is sent again within this time. */
const RESEND_MS = 400;
/** The share of dials into a silence that fail early: no route to the host. */
const UNREACHABLE = 0.6;
const UNREACHABLE_MS = 2_000;
/** When the system gives up a dial. */
const SYN_TIMEOUT_MS = 127_000;
/** Closed lines are removed when there are this many. */
const SWEEP_LINES = 256;

interface Listener {
  readonly process: VirtualProcess;
  readonly server: Server;
}

/** A dial. */
export interface Call {
  readonly process: VirtualProcess;
  /** The name of a host, and a port. */
  readonly host: string;
  readonly port: number;
  readonly onOpen: (end: LineEnd) => void;
  readonly onFailure: (error: Error) => void;
}

/** Those of `net.connect`. */
export interface ConnectOptions extends Pick<Call, 'host' | 'port'> {
  readonly lookup?: LookupFunction | undefined;
  readonly timeout?: number | undefined;
}

/** How much longer the data of a connection takes in one direction, milliseconds. */
export type Lag = (sender: LineEnd) => number;

export class Net {
  readonly lags = new Set<Lag>();
  /** Data crosses the first of these that carries it, and no other. */
  readonly links: Link[] = [];
  /** By address: chooses the name of a host for each dial. */
  readonly balancers = new Map<string, () => string>();
  /** Hosts with power, by their names. */
  private readonly hosts = new Map<string, string>();
  /** By host and port. */
  private readonly listeners = new Map<string, Listener>();
  private lines: Line[] = [];
  /** Not closed yet. */
  private readonly sockets = new Set<VirtualSocket>();
  /** By `from>to`: since when data in this direction has not arrived. */
  private readonly silent = new Map<string, number>();
  /** By `from>to`. */
  private readonly blocked = new Set<string>();
  private readonly exhausted = new Set<string>();

  constructor(
    readonly clock: VirtualClock,
    private readonly random: Random,
  ) {}

  /** Gives the host power and this name only. Connections to its earlier processes end. */
  place(host: string, name: string): void {
    this.unplug(host);
    this.hosts.set(name, host);
    for (const end of this.endsOf((process) => process.host === host && !process.alive)) {
      this.deliver(end.other.process, () => end.other.hangUp());
    }
  }

  unplug(host: string): void {
    for (const [name, at] of this.hosts) if (at === host) this.hosts.delete(name);
  }

  /** Passes connections to this port to the server, until it closes. */
  listen(process: VirtualProcess, port: number, server: Server): void {
    const place = `${process.host}:${port}`;
    const listener = { process, server };
    this.listeners.set(place, listener);
    server.once('close', () => {
      if (this.listeners.get(place) === listener) this.listeners.delete(place);
    });
  }

  /** A connection like that of `net.connect`. */
  connect(process: VirtualProcess, { host, lookup, port, timeout = 0 }: ConnectOptions): VirtualSocket {
    const socket = this.socketTo(host);
    socket.setTimeout(timeout);
    const onOpen = (end: LineEnd): void => socket.open(end);
    const dial = (to: string): void =>
      this.dial({ process, host: to, port, onOpen, onFailure: (error) => socket.destroy(error) });
    if (lookup === undefined || !host.endsWith(RESOLVED_DOMAIN)) dial(host);
    else lookup(host, {}, (error, address) => (error ? socket.destroy(error) : dial(address as string)));
    return socket;
  }

  /** Closes the connections and listeners of a process, as the system does. */
  closeAll(process: VirtualProcess): void {
    for (const end of this.endsOf((candidate) => candidate === process)) end.close();
  }

  /**
   * Closes every socket, also those of ended processes: Node keeps the parser of an HTTP connection, with all that refers to
   * it, until the socket is closed. To be called when no process runs any more.
   */
  async end(): Promise<void> {
    // What handles the end of a connection may open the next one.
    while (this.sockets.size > 0) {
      for (const socket of this.sockets) socket.destroy();
      await settled();
    }
  }

  /** Data from `from` no longer reaches `to`. */
  silence(from: string, to: string): void {
    if (this.hears(to, from)) this.silent.set(`${from}>${to}`, this.clock.now);
  }

  /** A firewall drops the dials of `from` to `to`. Open connections, and dials in the other direction, still work. */
  blockDials(from: string, to: string): void {
    this.blocked.add(`${from}>${to}`);
  }

  /** Null if data from `from` reaches `to`. */
  silentSinceMs(from: string, to: string): number | null {
    return this.silent.get(`${from}>${to}`) ?? null;
  }

  hears(to: string, from: string): boolean {
    return this.silent.size === 0 || !this.silent.has(`${from}>${to}`);
  }

  talks(a: string, b: string): boolean {
    return this.hears(a, b) && this.hears(b, a);
  }

  /** Ends all silences, and opens all firewalls. */
  heal(): void {
    this.silent.clear();
    this.blocked.clear();
    for (const end of this.endsOf(() => true)) end.resend(this.random.between(LATENCY_MS, RESEND_MS));
  }

  /** The host has no file descriptor for a new connection; existing ones continue. */
  exhaust(host: string): void {
    this.exhausted.add(host);
  }

  relieve(host: string): void {
    this.exhausted.delete(host);
  }

  /** It accepts connections, if packets reach it. */
  hasRoom(host: string): boolean {
    return !this.exhausted.has(host);
  }

  /** Breaks the connections of a host; both sides notice it, and data that is on its way is lost. */
  reset(host: string): void {
    for (const end of this.endsOf((process) => process.host === host)) {
      for (const side of [end, end.other]) this.deliver(side.process, () => side.hangUp());
    }
  }

  linkOf({ process, other }: LineEnd): Link | undefined {
    return this.links.find(({ carries }) => carries(process.host, other.process.host));
  }

  latencyOf(sender: LineEnd): number {
    let ms = LATENCY_MS;
    for (const lag of this.lags) ms += lag(sender);
    return ms;
  }

  /** An event of that process, when the data has arrived there. */
  private deliver(process: VirtualProcess, arrival: () => void): void {
    this.clock.after(LATENCY_MS, () => process.run(arrival));
  }

  /** `silence` if no packet comes back, `nobody` if the host reports that there is no listener. */
  private find(from: string, { host: name, port }: Call): Listener | 'silence' | 'nobody' | 'exhausted' {
    const host = this.hosts.get(this.balancers.get(name)?.() ?? name);
    if (host === undefined || !this.talks(host, from) || this.blocked.has(`${from}>${host}`)) return 'silence';
    const listener = this.listeners.get(`${host}:${port}`);
    if (listener?.process.alive !== true) return 'nobody';
    return this.exhausted.has(host) || this.exhausted.has(from) ? 'exhausted' : listener;
  }

  /** Ends once, with `onOpen` or `onFailure`, in an event of the dialling process. */
  dial(call: Call): void {
    const { process } = call;
    let over = false;
    const end = (work: () => void): void => {
      if (over) return;
      over = true;
      work();
    };
    const fail = (code: string, afterMs: number): void => {
      const failed = (): void => end(() => call.onFailure(failureOf(code, call)));
      this.clock.after(afterMs, () => over || process.run(failed));
    };
    const found = this.find(process.host, call);
    if (found === 'nobody') fail('ECONNREFUSED', LATENCY_MS);
    else if (found === 'exhausted') fail(this.hasRoom(process.host) ? 'ECONNRESET' : 'EMFILE', LATENCY_MS);
    else if (found === 'silence') {
      const isUnreachable = this.random.chance(UNREACHABLE);
      if (isUnreachable) fail('EHOSTUNREACH', this.random.between(0, UNREACHABLE_MS));
      else fail('ETIMEDOUT', SYN_TIMEOUT_MS);
    }
    if (typeof found !== 'string') this.join(call, found, end);
  }

  private join({ host, onFailure, onOpen, process }: Call, found: Listener, end: (work: () => void) => void): void {
    const line = new Line(this, process, found.process);
    this.keep(line);
    const [own, other] = line.ends;
    own.onClose = () => end(() => onFailure(new Error(`${host} closed the connection`)));
    this.deliver(process, () => end(() => onOpen(own)));
    this.deliver(found.process, () => {
      const socket = this.socketTo(process.host);
      socket.open(other);
      found.server.emit('connection', socket);
    });
  }

  private socketTo(host: string): VirtualSocket {
    const socket = new VirtualSocket(host);
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));
    return socket;
  }

  private keep(line: Line): void {
    if (this.lines.length >= SWEEP_LINES) this.lines = this.lines.filter(({ isOver }) => !isOver);
    this.lines.push(line);
  }

  private endsOf(of: (process: VirtualProcess) => boolean): LineEnd[] {
    return this.lines.flatMap(({ ends }) => ends.filter(({ process }) => of(process)));
  }
}

/** Without a stack, like the errors of the system's sockets: it takes longer than the rest of a failed dial. */
function failureOf(code: string, { host, port }: Call): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const error = Object.assign(new Error(`connect ${code} ${host}:${port}`), { code });
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}
