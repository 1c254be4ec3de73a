/**
 * The pre-shared key of each secret of a machine: one, or several while the secret is rotated. A TLS client of Node offers
 * only one key, so its identity is `understudy OFFERED [OTHER ...]`, and a refused key costs a connection.
 */
import { hkdfSync } from 'node:crypto';

/** Addresses come and go. One that is forgotten costs a refused connection. */
export const MAX_REMEMBERED_ADDRESSES = 1000;

interface Key {
  readonly id: string;
  readonly psk: Buffer;
}

interface Attempts {
  /** The key to offer next comes first. */
  order: readonly Key[];
  /** Those that the address has refused since it last accepted one. */
  readonly refused: Set<Key>;
}

interface Offer {
  readonly identity: string;
  readonly psk: Buffer;
  readonly accepted: () => void;
  /** Returns whether there is an untried key, which the next connection then offers. */
  readonly refused: () => boolean;
}

export class SecretRing {
  readonly #all: readonly Key[];
  /** Only for addresses that have refused a key. */
  readonly #attempts = new Map<string, Attempts>();

  /** `secrets` has at least one, in the order in which they are offered. Each `purpose` derives a different key from them. */
  constructor(purpose: string, secrets: readonly (string | Uint8Array)[]) {
    const derived = secrets.map((secret) => deriveKey(purpose, secret));
    this.#all = derived.filter(({ psk }, at) => derived.findIndex((one) => one.psk.equals(psk)) === at);
  }

  offer(address: string): Offer {
    const order = this.#attempts.get(address)?.order ?? this.#all;
    const key = order[0] as Key;
    return {
      identity: ['understudy', ...order.map(({ id }) => id)].join(' '),
      psk: key.psk,
      accepted: () => this.#attempts.get(address)?.refused.clear(),
      refused: () => this.#refused(address, key),
    };
  }

  /** The key that the caller must prove to have. An identity alone proves nothing. */
  keyFor(identity: string): Buffer {
    const [, offered] = identity.split(' ');
    return (this.#all.find(({ id }) => id === offered) ?? (this.#all[0] as Key)).psk;
  }

  /** Whether the caller says that it has a matching key for a later connection. */
  expectsRetry(identity: string): boolean {
    const others = identity.split(' ').slice(2);
    return this.#all.some(({ id }) => others.includes(id));
  }

  #refused(address: string, key: Key): boolean {
    if (this.#attempts.size >= MAX_REMEMBERED_ADDRESSES) this.#attempts.clear();
    const attempts = this.#attempts.get(address) ?? { order: this.#all, refused: new Set() };
    attempts.order = [...attempts.order.filter((one) => one !== key), key];
    const hasOther = attempts.refused.add(key).size < this.#all.length;
    if (hasOther) this.#attempts.set(address, attempts);
    else this.#attempts.delete(address);
    return hasOther;
  }
}

function deriveKey(purpose: string, secret: string | Uint8Array): Key {
  const derive = (part: string, bytes: number) =>
    Buffer.from(hkdfSync('sha256', secret, '', `understudy ${purpose} ${part}`, bytes));
  return { id: derive('key id', 4).toString('hex'), psk: derive('port', 32) };
}
