// The section of `status` that says which keys fill the database.
import type { ClusterPicture } from '@understudy/client';
import { binaryBytes } from '@understudy/protocol/internal';
import { quoted } from '../byte-text.js';
import { age, type Section } from './screen.js';

const HEADING = 'LARGEST PREFIXES';
/** From this age on, the heading says that the figures are old. */
const OLD_MS = 10_000;

/** Empty unless the member has sent them. */
export function prefixSection(picture: ClusterPicture | undefined): Section {
  const counted = picture?.state.status?.largestPrefixes;
  if (picture === undefined || counted === undefined) return [HEADING, []];
  if (counted.items.length === 0) return [HEADING, ['They are being counted. Run this command again in a moment.']];
  const rows = counted.items.map(({ prefix, keys, bytes, historyBytes }) => [
    prefix.length === 0 ? 'all keys' : quoted(prefix),
    String(keys),
    binaryBytes(bytes),
    `${Math.round((100 * historyBytes) / Math.max(1, bytes))}%`,
  ]);
  const ageMs = picture.state.timeMs - counted.timeMs;
  const heading = ageMs < OLD_MS ? HEADING : `${HEADING} (counted ${age(ageMs)} ago)`;
  return [heading, { titles: ['PREFIX', 'KEYS', 'SIZE', 'HISTORY'], rows }];
}
