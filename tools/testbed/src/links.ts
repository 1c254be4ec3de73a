/**
 * The network between members, which a test cuts and heals. There is one proxy before each member's peer port, so a
 * test needs neither root nor flags other than the advertised URL. The dialling member is the one whose process owns
 * the other end of the connection, according to Linux' /proc; the data itself is never read. A cut keeps the data back,
 * and no side learns that the connection ended, as with a pulled cable.
 *
 * Two things differ from a real network. A cut in one direction holds up only the data in that direction, while lost
 * packets would in the end stop the acknowledgements too. And the proxy still accepts connections for a dead process,
 * so a member detects a dead peer by silence, never by a refused dial.
 */
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { freePorts } from './free-ports.js';
import { Link, type Passage } from './link.js';
import { ownerOfPort } from './socket-owner.js';

/** A member, as the network needs it. */
export interface LinkedMember {
  readonly name: string;
  /** Null while it is not running. */
  readonly pid: number | null;
}

/** The probes of a first start end sooner. On a busy machine, looking up their diallers would make them time out. */
const SHORT_LIVED_MS = 100;

const OPEN: Passage = { cut: false, bytesPerSecond: Number.POSITIVE_INFINITY };
const HELD: Passage = { ...OPEN, cut: true };

interface Door {
  readonly server: Server;
  readonly links: Set<Link>;
}

export class Links {
  readonly #members = new Map<string, () => LinkedMember>();
  readonly #doors: Door[] = [];
  /** The cut directions as `from>to`, and the rate of slow ones. */
  readonly #cut = new Set<string>();
  readonly #slow = new Map<string, number>();

  /** Puts a proxy before the peer port of the member `name`; resolves to the port that others dial. */
  async before(name: string, peerPort: number): Promise<number> {
    const [port] = (await freePorts(1)) as [number];
    const door: Door = { server: createServer({ allowHalfOpen: true, pauseOnConnect: true }), links: new Set() };
    door.server.on('connection', (socket) => void this.#onDial(door, name, peerPort, socket));
    this.#doors.push(door);
    door.server.listen(port, '127.0.0.1');
    await once(door.server, 'listening');
    return port;
  }

  /** Sets a function that returns the member with that port. */
  know(name: string, member: () => LinkedMember): void {
    this.#members.set(name, member);
  }

  /** Data from `from` no longer reaches `to`; the other direction stays open. */
  cut(from: string, to: string): void {
    this.#set(from, to, true);
  }

  heal(from: string, to: string): void {
    this.#set(from, to, false);
  }

  /**
   * Cuts both directions between members of different groups, and heals those within one group. Members without a group
   * are not changed.
   */
  partition(...groups: readonly (readonly string[])[]): void {
    for (const [at, group] of groups.entries()) {
      for (const [other, members] of groups.entries()) {
        for (const from of group) {
          for (const to of members) if (from !== to) this.#set(from, to, at !== other);
        }
      }
    }
  }

  /** Limits the rate from `from` to `to`, on each connection. */
  slow(from: string, to: string, bytesPerSecond: number): void {
    this.#refuseUnknown(from, to);
    this.#slow.set(way(from, to), bytesPerSecond);
    this.#update();
  }

  /** Removes all cuts and limits. */
  healAll(): void {
    this.#cut.clear();
    this.#slow.clear();
    this.#update();
  }

  async close(): Promise<void> {
    for (const { links } of this.#doors) for (const link of links) link.destroy();
    await Promise.all(this.#doors.map(({ server }) => new Promise((resolve) => server.close(resolve))));
  }

  #set(from: string, to: string, cut: boolean): void {
    this.#refuseUnknown(from, to);
    if (cut) this.#cut.add(way(from, to));
    else this.#cut.delete(way(from, to));
    this.#update();
  }

  #refuseUnknown(...names: readonly string[]): void {
    for (const name of names) if (!this.#members.has(name)) throw new Error(`no member ${name}`);
  }

  #update(): void {
    for (const { links } of this.#doors) {
      for (const link of links) this.#tell(link);
    }
  }

  /** Under any rule, a link is held until its dialler is known. */
  #tell(link: Link): void {
    const { dialler, to } = link;
    if (dialler !== null) link.update(this.#passage(dialler, to), this.#passage(to, dialler));
    else if (this.#hasRules) link.update(HELD, HELD);
    else link.update(OPEN, OPEN);
  }

  get #hasRules(): boolean {
    return this.#cut.size + this.#slow.size > 0;
  }

  #passage(from: string, to: string): Passage {
    const name = way(from, to);
    return { cut: this.#cut.has(name), bytesPerSecond: this.#slow.get(name) ?? Number.POSITIVE_INFINITY };
  }

  async #onDial(door: Door, to: string, peerPort: number, socket: Socket): Promise<void> {
    socket.on('error', () => socket.destroy());
    const { remotePort = 0, localPort = 0 } = socket;
    const link = new Link(socket, { to, peerPort });
    door.links.add(link);
    link.once('closed', () => door.links.delete(link));
    this.#tell(link);
    if (!this.#hasRules) await setTimeout(SHORT_LIVED_MS);
    if (socket.destroyed) return;
    const members = [...this.#members.values()].map((member) => member());
    const pids = members.flatMap(({ pid }) => (pid === null ? [] : [pid]));
    const pid = await ownerOfPort(remotePort, localPort, pids);
    link.dialler = members.find((member) => member.pid === pid)?.name ?? '';
    this.#tell(link);
  }
}

function way(from: string, to: string): string {
  return `${from}>${to}`;
}
