import { PutRequest } from '@understudy/protocol';
import { describe, expect, it } from 'vitest';
import { encodeCallerEnvelope } from '../src/commands/caller-envelope.js';
import { decodeEntry, encodeCommand, encodeEntry } from '../src/commands/entry.js';
import { commands } from '../src/commands/table.js';

const REQUEST = PutRequest.encode(PutRequest.create({ key: new Uint8Array([7]) }));

describe('commands in the log', () => {
  it('keep the kinds that members of other versions use', () => {
    expect(Object.fromEntries(Object.entries(commands).map(([name, { kind }]) => [name, kind]))).toEqual({
      put: 1,
      deleteRange: 2,
      txn: 3,
      compact: 4,
      leaseGrant: 5,
      leaseRevoke: 6,
      publishMember: 7,
      expireLease: 8,
      checkpointLeases: 9,
      setPolicy: 20,
      setDrain: 21,
      setSilences: 22,
      recordEvents: 70,
      recordDeletions: 71,
      setLeave: 62,
      registerStandbys: 30,
      forgetStandbys: 31,
      reserveStandby: 32,
      releaseStandby: 33,
      changeAuth: 41,
      givePassword: 46,
      grantToken: 42,
      changeAlarms: 43,
      raiseAlarm: 44,
      raiseSpaceAlarm: 47,
      clearSpaceAlarms: 48,
      compactByPolicy: 45,
      raiseVersion: 50,
      setMemoryLimit: 61,
      migrate: 80,
      awaitMigration: 81,
      nameBackupOwner: 90,
      recordBackups: 91,
      setRestoredRevision: 92,
    });
  });

  it('consist of a version, a kind and the bytes of the request', () => {
    expect(encodeEntry(commands.put, REQUEST)).toEqual(Uint8Array.of(1, 1, ...REQUEST));
    expect(decodeEntry(Uint8Array.of(1, 1, ...REQUEST))).toEqual({
      command: commands.put,
      caller: null,
      request: REQUEST,
    });
  });

  it('are decoded with their caller, or with null if it did not authenticate', () => {
    const caller = { user: 'ada', revision: 2 ** 40, lasting: true };
    expect(decodeEntry(encodeEntry(commands.put, REQUEST, caller))).toMatchObject({ command: commands.put, caller });
    expect(decodeEntry(encodeEntry(commands.put, REQUEST, null)).caller).toBeNull();
  });

  it.each([
    ['of another version', Uint8Array.of(2, 1)],
    ['without a kind', Uint8Array.of(1)],
    ['of an unknown kind', encodeCommand(19, REQUEST)],
    ['of a caller, and of an unknown kind', encodeCommand(40, envelope(19))],
    ['of a caller, though only members propose it', encodeCommand(40, envelope(commands.raiseAlarm.kind))],
  ])('stop the member if they are %s', (_what, entry) => {
    expect(() => decodeEntry(entry)).toThrow(expect.objectContaining({ name: 'UnknownCommandError' }));
  });
});

function envelope(kind: number): Uint8Array {
  return encodeCallerEnvelope({ kind, caller: null, request: REQUEST });
}
