/** The form in which a state is saved if its objects nest too deeply for a structured clone, as a long linked list does. */

import { types } from 'node:util';
import { setField } from '../values.js';
import { bytesOf, isScalar } from './walk.js';

/** The root comes first. Part of the stored format. */
export type FlatGraph = readonly GraphNode[];

/** One object, array, map or set. */
interface GraphNode {
  /** An array has its length here. */
  readonly kind: 'object' | 'map' | 'set' | number;
  /** Each key and then its value, or the items of a set. */
  readonly parts: unknown[];
  /** The positions in `parts` that hold the number of another node. */
  readonly links: readonly number[];
}

export function flatten(root: object): FlatGraph {
  const numbers = new Map<object, number>([[root, 0]]);
  const nodes: GraphNode[] = [];
  // The loop also visits the objects that it adds.
  for (const object of numbers.keys()) {
    const { kind, parts } = describe(object);
    const links: number[] = [];
    for (const [at, part] of parts.entries()) {
      if (typeof part !== 'object' || part === null || isScalar(part) || bytesOf(part) !== null) continue;
      if (!numbers.has(part)) numbers.set(part, numbers.size);
      parts[at] = numbers.get(part);
      links.push(at);
    }
    nodes.push({ kind, parts, links });
  }
  return nodes;
}

/** Changes the nodes. */
export function unflatten(nodes: FlatGraph): object {
  const objects = nodes.map(({ kind }): object => {
    if (typeof kind === 'number') return Object.assign([], { length: kind });
    return kind === 'map' ? new Map() : kind === 'set' ? new Set() : {};
  });
  for (const [number, { parts, links }] of nodes.entries()) {
    const object = objects[number] as object;
    for (const at of links) parts[at] = objects[parts[at] as number];
    if (types.isSet(object)) for (const item of parts) object.add(item);
    else if (types.isMap(object)) for (let at = 0; at < parts.length; at += 2) object.set(parts[at], parts[at + 1]);
    else for (let at = 0; at < parts.length; at += 2) setField(object, parts[at] as string, parts[at + 1]);
  }
  return objects[0] as object;
}

function describe(object: object): Omit<GraphNode, 'links'> {
  if (types.isMap(object)) return { kind: 'map', parts: [...object].flat() };
  if (types.isSet(object)) return { kind: 'set', parts: [...object] };
  return { kind: Array.isArray(object) ? object.length : 'object', parts: Object.entries(object).flat() };
}
