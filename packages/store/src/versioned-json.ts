/** An encoding for small, rarely written records: a version byte, then JSON, which is readable in a dump. */

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true });

export function withVersion(version: number, value: unknown): Uint8Array {
  const json = encoder.encode(JSON.stringify(value));
  const bytes = new Uint8Array(1 + json.length);
  bytes[0] = version;
  bytes.set(json, 1);
  return bytes;
}

export function readVersioned(bytes: Uint8Array, version: number, what: string): unknown {
  if (bytes[0] !== version) throw new Error(`${what} has version ${bytes[0]}; this release supports ${version}`);
  return JSON.parse(decoder.decode(bytes.subarray(1)));
}

/** `what` names the record in the error for another version. */
export function versionedCodec<T>(
  version: number,
  what: string,
): { encode(value: T): Uint8Array; decode(bytes: Uint8Array): T } {
  return {
    encode: (value) => withVersion(version, value),
    decode: (bytes) => readVersioned(bytes, version, what) as T,
  };
}
