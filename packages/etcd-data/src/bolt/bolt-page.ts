/** Decodes and encodes one page of a tree. Pages have no checksum, so decoding checks all that the layout implies. */
import { damaged } from '../etcd-data-error.js';
import {
  BranchElement,
  BUCKET_FLAG,
  ELEMENT_BYTES,
  Header,
  LeafElement,
  PageKind,
  readPageId,
  writePageId,
} from './bolt-format.js';

export interface Entry {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly isBucket?: boolean;
}

export interface Child {
  /** No key of the child is below it. */
  readonly key: Buffer;
  readonly page: number;
}

export type Page =
  | { readonly isLeaf: true; readonly elements: readonly Entry[] }
  | { readonly isLeaf: false; readonly elements: readonly Child[] };

/** Keys and values are views into `bytes`. `name` is for errors, such as `page 7`. */
export function decodePage(bytes: Buffer, name: string): Page {
  if (bytes.length < Header.bytes) throw damaged(`${name} has only ${bytes.length} bytes`);
  const kind = bytes.readUInt16LE(Header.kind);
  if (kind !== PageKind.leaf && kind !== PageKind.branch) throw damaged(`${name} is neither a branch nor a leaf`);
  const count = bytes.readUInt16LE(Header.count);
  const elementsEnd = Header.bytes + count * ELEMENT_BYTES;
  if (elementsEnd > bytes.length) throw damaged(`${name} is too short for its ${count} elements`);

  const fields = kind === PageKind.leaf ? LeafElement : BranchElement;
  const entries: Entry[] = [];
  const children: Child[] = [];
  let next = elementsEnd;
  for (let at = Header.bytes; at < elementsEnd; at += ELEMENT_BYTES) {
    const keyAt = at + bytes.readUInt32LE(at + fields.position);
    const valueAt = keyAt + bytes.readUInt32LE(at + fields.keyBytes);
    const end = valueAt + (kind === PageKind.leaf ? bytes.readUInt32LE(at + LeafElement.valueBytes) : 0);
    // bbolt leaves no gaps, so this also finds a wrong count or size.
    if (keyAt !== next || end > bytes.length) throw damaged(`the element at byte ${at} of ${name} is misplaced`);
    next = end;
    const key = bytes.subarray(keyAt, valueAt);
    if (kind === PageKind.branch) {
      children.push({ key, page: readPageId(bytes, at + BranchElement.child) });
    } else {
      const isBucket = (bytes.readUInt32LE(at + LeafElement.flags) & BUCKET_FLAG) !== 0;
      entries.push({ key, value: bytes.subarray(valueAt, end), isBucket });
    }
  }
  return kind === PageKind.leaf ? { isLeaf: true, elements: entries } : { isLeaf: false, elements: children };
}

/** What an element takes in its page. */
export function bytesOfElement(element: Entry | Child): number {
  return ELEMENT_BYTES + element.key.length + ('value' in element ? element.value.length : 0);
}

/** The result is a whole number of pages long. */
export function encodePage(id: number, { isLeaf, elements }: Page, pageBytes: number): Buffer {
  let size = Header.bytes;
  for (const element of elements) size += bytesOfElement(element);
  const pages = Math.ceil(size / pageBytes);
  const bytes = Buffer.alloc(pages * pageBytes);
  writePageId(bytes, id, Header.id);
  bytes.writeUInt16LE(isLeaf ? PageKind.leaf : PageKind.branch, Header.kind);
  bytes.writeUInt16LE(elements.length, Header.count);
  bytes.writeUInt32LE(pages - 1, Header.overflow);

  const fields = isLeaf ? LeafElement : BranchElement;
  let at = Header.bytes;
  let next = at + elements.length * ELEMENT_BYTES;
  for (const element of elements) {
    bytes.writeUInt32LE(next - at, at + fields.position);
    bytes.writeUInt32LE(element.key.length, at + fields.keyBytes);
    next += element.key.copy(bytes, next);
    if ('value' in element) {
      bytes.writeUInt32LE(element.isBucket === true ? BUCKET_FLAG : 0, at + LeafElement.flags);
      bytes.writeUInt32LE(element.value.length, at + LeafElement.valueBytes);
      next += element.value.copy(bytes, next);
    } else {
      writePageId(bytes, element.page, at + BranchElement.child);
    }
    at += ELEMENT_BYTES;
  }
  return bytes;
}
