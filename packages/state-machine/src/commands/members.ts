/** The command by which a member publishes its name, its client URLs, its data directory and its current run. */
import { decodeMemberRecord, encodeMemberRecord, newerIncarnation } from '../records/member-record.js';
import { command } from './command.js';

export type PublishOutcome =
  | { readonly ok: true }
  | { readonly ok: false; readonly reason: 'unknown-member' | 'other-directory' };

export const publishMember = command({
  kind: 7,
  since: 1,
  codec: { encode: encodeMemberRecord, decode: decodeMemberRecord },
  permission: null,
  needsSpace: 'exempt',
  apply: (record, { members }): PublishOutcome => {
    const known = members.get(record.id);
    if (known === undefined) return { ok: false, reason: 'unknown-member' };
    const { name, clientUrls, directoryId, zone, protocol } = record;
    if (known.directoryId !== '' && known.directoryId !== directoryId) return { ok: false, reason: 'other-directory' };
    const life = newerIncarnation(known.life, record.life);
    members.put({ ...known, name, clientUrls, directoryId, life, zone, protocol });
    return { ok: true };
  },
  observe: (result, { listener }) => {
    if (result.ok) listener.changed('members');
  },
});
