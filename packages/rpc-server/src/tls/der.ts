/**
 * Finds the elements of a DER encoding (X.690) without decoding them. A library of ASN.1 makes an object of each
 * element, which for a long list of revoked certificates holds the event loop for seconds.
 */

export const SEQUENCE = 0x30;
export const INTEGER = 0x02;

export interface DerElement {
  readonly tag: number;
  readonly content: Buffer;
}

/** The elements that follow each other in `bytes`. Throws a RangeError if one is incomplete. */
export function* elementsOf(bytes: Buffer): Generator<DerElement, undefined> {
  for (let at = 0; at < bytes.length;) {
    const first = bytes.readUInt8(at + 1);
    const lengthBytes = first < 0x80 ? 0 : first - 0x80;
    const start = at + 2 + lengthBytes;
    const end = start + (first < 0x80 ? first : bytes.readUIntBE(at + 2, lengthBytes));
    if (end > bytes.length) throw new RangeError(`an element ends at byte ${end} of ${bytes.length}`);
    yield { tag: bytes.readUInt8(at), content: bytes.subarray(start, end) };
    at = end;
  }
}

/** Throws a RangeError if the element is missing, or of another type. */
export function contentOf(element: DerElement | undefined, tag: number): Buffer {
  if (element?.tag !== tag) throw new RangeError(`found the tag ${element?.tag} in place of ${tag}`);
  return element.content;
}
