/**
 * No empty or different store ever serves under the identity of a cluster that had data. This is judged by the answers
 * to clients alone. They only put new keys, so a store is a list: one key for each revision.
 */
import { formatId } from '@understudy/cluster/internal/tables';
import { Violation } from '../violation.js';

export interface Identity {
  readonly clusterId: number;
  /**
   * The data directory of each founder, by member id. Empty if the id alone must tell the founding from all others; it
   * cannot if it follows from the flags.
   */
  readonly founders: Readonly<Record<string, string>>;
}

export interface Answer {
  readonly machine: string;
  readonly identity: Identity;
  readonly revision: number;
  /** By the revision that made them. */
  readonly keys: ReadonlyMap<number, string>;
}

export interface Question {
  readonly kind: 'put' | 'read' | 'stale-read';
  /** The revisions that clients had seen when it was asked. */
  readonly seen: ReadonlyMap<object, number>;
}

interface KnownStore {
  identity: Identity;
  readonly keys: Map<number, string>;
  /** The highest that a client has seen. */
  revision: number;
}

export class OneStore {
  readonly name = 'one-store';
  private readonly stores: KnownStore[] = [];

  get count(): number {
    return this.stores.length;
  }

  ask(kind: Question['kind']): Question {
    return { kind, seen: new Map(this.stores.map((store) => [store, store.revision])) };
  }

  answered({ kind, seen }: Question, { identity, keys, machine, revision }: Answer): void {
    // A member that has nothing yet may say so, to a client that accepts an old answer.
    if (kind === 'stale-read' && keys.size === 0) return;
    const store = this.storeOf(identity);
    const fail = (what: string): never => {
      throw new Violation(this.name, `${machine} answers a ${kind} as cluster ${formatId(identity.clusterId)} ${what}`);
    };
    const floor = seen.get(store) ?? 0;
    if (kind !== 'stale-read' && revision < (kind === 'put' ? floor + 1 : floor)) {
      fail(`at revision ${revision}; it had ${floor}`);
    }
    for (const [at, key] of kind === 'put' ? [] : store.keys) {
      if (at <= revision && !keys.has(at)) fail(`without ${key}, which revision ${at} made`);
    }
    for (const [at, key] of keys) {
      const known = store.keys.get(at) ?? key;
      if (known !== key) fail(`with ${key} at revision ${at}, which made ${known}`);
      store.keys.set(at, key);
    }
    if (kind !== 'stale-read') store.revision = Math.max(store.revision, revision);
  }

  private storeOf(identity: Identity): KnownStore {
    const store = this.stores.find((known) => isSame(known.identity, identity));
    if (store === undefined) {
      this.stores.push({ identity, keys: new Map(), revision: 0 });
      return this.storeOf(identity);
    }
    store.identity = { ...identity, founders: { ...identity.founders, ...store.identity.founders } };
    return store;
  }
}

export function isSame(a: Identity, b: Identity): boolean {
  const agrees = ([id, directory]: [string, string]): boolean => (b.founders[id] ?? directory) === directory;
  return a.clusterId === b.clusterId && Object.entries(a.founders).every(agrees);
}
