/**
 * The pre-shared keys of a copy: one, or two while the secret is rotated. A TLS client of Node offers only one key, so its
 * identity is `understudy OFFERED [OTHER]`, with the ids of its keys.
 */
import { hkdfSync } from 'node:crypto';

/** Addresses come and go. One that is forgotten costs one refused connection. */
const MAX_ADDRESSES = 1000;

interface Key {
  readonly id: string;
  readonly psk: Buffer;
}

export interface Offer {
  readonly identity: string;
  readonly psk: Buffer;
  /** Call it if the key is refused. Returns whether there is another one, which the next connection then offers. */
  readonly refused: () => boolean;
}

export class KeyRing {
  /** The previous key first: until a rotation's last rollout, all copies have it. */
  readonly #keys: readonly Key[];
  /** The addresses that have refused the previous key. */
  readonly #rotated = new Set<string>();

  constructor(secret: string, previousSecret = secret) {
    this.#keys = [...new Set([previousSecret, secret])].map(deriveKey);
  }

  offer(address: string): Offer {
    const isRotated = this.#rotated.has(address);
    const keys = isRotated ? this.#keys.toReversed() : this.#keys;
    const refused = (): boolean => {
      if (this.#rotated.size >= MAX_ADDRESSES) this.#rotated.clear();
      const hasOther = !isRotated && keys.length > 1;
      if (hasOther) this.#rotated.add(address);
      else this.#rotated.delete(address);
      return hasOther;
    };
    return { identity: ['understudy', ...keys.map(({ id }) => id)].join(' '), psk: (keys[0] as Key).psk, refused };
  }

  /** The key that the caller must prove to have. An identity alone proves nothing. */
  keyFor(identity: string): Buffer {
    const [, offered] = identity.split(' ');
    return (this.#keys.find(({ id }) => id === offered) ?? (this.#keys[0] as Key)).psk;
  }

  /** Whether the caller says that it has one of these keys for its next connection. */
  expectsRetry(identity: string): boolean {
    const [, , other] = identity.split(' ');
    return this.#keys.some(({ id }) => id === other);
  }
}

function deriveKey(secret: string): Key {
  const derive = (purpose: string, bytes: number) => Buffer.from(hkdfSync('sha256', secret, '', purpose, bytes));
  return { id: derive('understudy embedded key id', 4).toString('hex'), psk: derive('understudy embedded port', 32) };
}
