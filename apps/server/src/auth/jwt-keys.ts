/** Checks the keys of `--auth-token=jwt` at the start, so that a wrong one is not found only when a client logs in. */
import { createHash, createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';
import { JWT_METHODS } from '../config/auth-token.js';

export interface JwtKeys {
  readonly method: string;
  /** PEM; for HMAC the secret itself. */
  readonly publicKey: Buffer | null;
  readonly privateKey: Buffer | null;
}

/** The key types, by the first two letters of the method. */
const KEY_TYPES: Readonly<Record<string, string>> = { RS: 'rsa', PS: 'rsa', ES: 'ec', Ed: 'ed25519' };
const CURVES: Readonly<Record<string, string>> = { ES256: 'prime256v1', ES384: 'secp384r1', ES512: 'secp521r1' };
const MIN_RSA_BITS = 2048;

/** Secrets, or keys in PEM; `signing` is null without a private key. Throws an Error that describes the fault. */
export function checkedKeys({ method, publicKey, privateKey }: JwtKeys): {
  readonly verifying: Buffer | string;
  readonly signing: Buffer | string | null;
} {
  if (!(JWT_METHODS as readonly string[]).includes(method)) {
    throw new Error(`sign-method "${method}" is not one of ${JWT_METHODS.join(', ')}`);
  }
  if (method.startsWith('HS')) {
    const secret = privateKey ?? publicKey;
    if (secret === null || secret.length === 0) throw new Error(`${method} needs a secret, in priv-key`);
    return { verifying: secret, signing: secret };
  }
  const signing = privateKey === null ? null : parsed('priv-key', () => createPrivateKey(privateKey));
  const shown = publicKey ?? privateKey;
  if (shown === null) throw new Error(`${method} needs pub-key, priv-key or both`);
  const verifying = parsed('pub-key', () => createPublicKey(shown));
  checkKind(method, verifying);
  if (signing !== null && !createPublicKey(signing).equals(verifying)) {
    throw new Error('pub-key and priv-key do not belong together');
  }
  return {
    verifying: verifying.export({ type: 'spki', format: 'pem' }),
    signing: signing?.export({ type: 'pkcs8', format: 'pem' }) ?? null,
  };
}

function parsed(option: string, parse: () => KeyObject): KeyObject {
  try {
    return parse();
  } catch (cause) {
    throw new Error(`${option} is not a key in PEM without a passphrase`, { cause });
  }
}

function checkKind(method: string, { asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): void {
  const wanted = KEY_TYPES[method.slice(0, 2)];
  if (type !== wanted) throw new Error(`${method} needs a key of type ${wanted}; this one is ${type}`);
  const curve = CURVES[method];
  if (curve !== undefined && details?.namedCurve !== curve) {
    throw new Error(`${method} needs a key on ${curve}; this one is on ${details?.namedCurve}`);
  }
  const bits = details?.modulusLength;
  if (bits !== undefined && bits < MIN_RSA_BITS) {
    throw new Error(`the key has ${bits} bits; fewer than ${MIN_RSA_BITS} are unsafe`);
  }
}

/** Enough to tell two keys apart, and too little to help in guessing one. */
const FINGERPRINT_DIGITS = 4;

/** Equal on machines that accept each other's tokens. */
export function tokenSchemeOf(jwt: Parameters<typeof checkedKeys>[0]): string {
  try {
    const fingerprint = createHash('sha256').update(checkedKeys(jwt).verifying).digest('hex');
    return `${jwt.method} ${fingerprint.slice(0, FINGERPRINT_DIGITS)}`;
  } catch {
    // Only a standby runs with such keys: a member refuses to start.
    return 'invalid keys';
  }
}
