/** The clients of a disaster. They put and read at any member, of whichever cluster, and have each answer checked. */

import { formatId } from '@understudy/cluster/internal/tables';
import {
  KVService,
  MaintenanceService,
  PutRequest,
  type RangeResponse,
  type ResponseHeader,
  type SnapshotResponse,
} from '@understudy/protocol';
import type { Fleet } from '../machines/fleet.js';
import type { Machine, Peer } from '../machines/machine.js';
import type { Random } from '../random.js';
import { bytesOf, rangeOf } from '../state/requests.js';
import type { Violation } from '../violation.js';
import { type Answer, type Identity, OneStore, type Question } from './one-store.js';
import { TokensRise } from './tokens-rise.js';

const MEAN_PAUSE_MS = 300;
const TIMEOUT_MS = 2_000;
const KINDS = ['put', 'put', 'read', 'stale-read'] as const;

export class Probes {
  readonly oneStore = new OneStore();
  readonly tokens = new TokensRise();
  violation: Violation | null = null;
  answered = 0;
  /** From now on, a cluster id may follow from flags or from a file, and so be that of an earlier founding. */
  idsMayRepeat = false;
  private puts = 0;

  constructor(
    private readonly fleet: Fleet,
    private readonly random: Random,
  ) {}

  start(): void {
    const { fleet, random } = this;
    fleet.clock.after(random.between(0, 2 * MEAN_PAUSE_MS), () => this.start());
    const members = fleet.machines.filter(({ peer }) => peer !== null);
    if (members.length > 0) void this.ask(random.pick(members), random.pick(KINDS));
  }

  /** As in a handshake: a founder knows its own directory before the cluster has recorded it. */
  identityOf({ clusterId, directoryId, founding, member }: Peer): Identity {
    if (!this.idsMayRepeat) return { clusterId, founders: {} };
    return { clusterId, founders: { [formatId(member.id)]: directoryId, ...founding.founders } };
  }

  /** Null if the request has failed. */
  async ask(machine: Machine, kind: Question['kind']): Promise<Answer | null> {
    const question = this.oneStore.ask(kind);
    const { bounds } = this.tokens;
    const answer = await machine.call((peer) => this.call(machine, peer, kind)).catch(() => null);
    if (answer === null) return null;
    this.answered++;
    try {
      this.oneStore.answered(question, answer);
      if (kind !== 'stale-read') this.tokens.answered(bounds, answer);
    } catch (error) {
      this.violation ??= error as Violation;
    }
    return answer;
  }

  /** `ctl snapshot save` */
  save(machine: Machine): Promise<Uint8Array> {
    return machine.call(
      ({ dispatcher }) =>
        new Promise((resolve, reject) => {
          const blobs: Uint8Array[] = [];
          const sink = {
            send: (answer: object): boolean => blobs.push((answer as SnapshotResponse).blob) > 0,
            end: (error?: unknown): void => (error === undefined ? resolve(Buffer.concat(blobs)) : reject(error)),
          };
          const stream = dispatcher.stream(MaintenanceService.methods.snapshot, sink, {
            raw: null,
            timeoutMs: undefined,
          });
          stream.onMessage({});
          stream.onHalfClose();
        }),
    );
  }

  private async call({ name }: Machine, peer: Peer, kind: Question['kind']): Promise<Answer> {
    const { put, range } = KVService.methods;
    const call = { raw: null, timeoutMs: TIMEOUT_MS };
    const key = `k${++this.puts}`;
    const answer = await (kind === 'put'
      ? peer.dispatcher.unary(put, PutRequest.create({ key: bytesOf(key) }), call)
      : peer.dispatcher.unary(range, { ...rangeOf('k', 'l', 0), serializable: kind === 'stale-read' }, call));
    const { header, kvs } = answer as RangeResponse;
    const { clusterId, revision } = header as ResponseHeader;
    const keys: [number, string][] =
      kind === 'put' ? [[revision, key]] : kvs.map((kv) => [kv.modRevision, Buffer.from(kv.key).toString()]);
    return { machine: name, identity: { ...this.identityOf(peer), clusterId }, revision, keys: new Map(keys) };
  }
}
