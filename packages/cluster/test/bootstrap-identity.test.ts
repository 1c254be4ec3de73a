import { describe, expect, it, vi } from 'vitest';
import { reportsToFollow, withInitialDirectories } from '../src/identity/followed-cluster.js';
import type { InitialDirectories } from '../src/identity/initial-directories.js';
import { BootstrapIdentity } from '../src/peers/bootstrap-identity.js';
import { bareReport, memoryHeaders, memoryInHeaders } from '../src/peers/cluster-memory.js';
import { formatId } from '../src/records/member-id.js';
import type { ClusterReport } from '../src/records/member-view.js';

const directory = (letter: string): string => letter.repeat(32);
/** The directories of members 1, 2, …; a dash for one that is not known. */
const founders = (letters: string): InitialDirectories =>
  Object.fromEntries(
    [...letters].flatMap((letter, at) => (letter === '-' ? [] : [[formatId(at + 1), directory(letter)]])),
  );

function memberOf(memberId: number, letter: string, known: string, removed: readonly number[] = []) {
  const own = { memberId, directoryId: directory(letter) };
  const deps = { own, hasLeft: (id: number) => removed.includes(id), onWiped: vi.fn(), onOtherBootstrap: vi.fn() };
  const founding = new BootstrapIdentity(deps, founders(known));
  return { ...deps, founding, hello: { ...own, founding: founding.text } };
}

describe('two foundings with the same ids', () => {
  const survivor = () => memberOf(3, 'c', 'abc');

  it('the one on new disks learns that, whichever side calls', () => {
    const wiped = memberOf(1, 'd', 'de-');
    const old = survivor();
    expect(old.founding.objection(wiped.hello)).toBe('wiped');
    expect(wiped.founding.objection(old.hello)).toBe('wrong-cluster');
    expect([wiped.onWiped.mock.calls.length, old.onWiped.mock.calls.length]).toEqual([1, 0]);
  });

  it('a member that was added to the second one is refused too, and reported once', () => {
    const old = survivor();
    const { hello } = memberOf(9, 'f', 'de-');
    expect([old.founding.objection(hello), old.founding.objection(hello)]).toEqual(['wrong-cluster', 'wrong-cluster']);
    expect(old.onOtherBootstrap.mock.calls).toEqual([[9]]);
  });

  it('neither stops the other if all machines were in both, or if the second has removed the survivor', () => {
    for (const second of [memberOf(1, 'd', 'def'), memberOf(1, 'd', 'de-', [3])]) {
      expect(second.founding.objection(survivor().hello)).toBe('wrong-cluster');
      expect(second.onWiped).not.toHaveBeenCalled();
    }
    expect(survivor().founding.objection(memberOf(1, 'd', 'def').hello)).toBe('wrong-cluster');
  });

  it('a wiped member of an earlier release is known by its directory', () => {
    expect(survivor().founding.objection({ memberId: 1, directoryId: directory('d') })).toBe('wiped');
  });
});

it('members of one founding admit each other, and add up what they know', () => {
  const [one, other] = [memberOf(1, 'a', 'ab-'), memberOf(9, 'f', '-bc')];
  expect(one.founding.objection(other.hello)).toBeNull();
  one.founding.greeted(other.hello);
  one.founding.greeted({ ...other.hello, founding: '{"x":1' });
  one.founding.greeted({ ...other.hello, founding: '{"0000000000000004":4}' });
  expect(one.founding.founders).toEqual(founders('abc'));
});

describe('a standby', () => {
  const report = (id: number, more: Partial<ClusterReport>): ClusterReport => ({
    ...bareReport(formatId(id)),
    ...more,
  });
  const own = report(7, { founders: founders('abc') });

  it('does not follow another founding, also after messages that name no founders', () => {
    const later = withInitialDirectories(own, report(7, { appliedIndex: 9 }));
    expect(reportsToFollow(later, [report(7, { founders: founders('d') }), report(8, {}), own])).toEqual([own]);
  });

  it('does not follow a report that lacks a directory that it knows: that founding may be another one', () => {
    const unstarted = { id: formatId(1), name: '', peerUrls: [], clientUrls: [], isLearner: false, registration: '' };
    expect(reportsToFollow(own, [report(7, { members: [{ ...unstarted, directoryId: '' }] })])).toEqual([]);
  });

  it('follows the cluster that was recovered from its own, unless that still has a leader', () => {
    const recovered = report(8, { formerClusterId: own.clusterId });
    const led = { ...own, leaderId: formatId(1) };
    expect(reportsToFollow(own, [own, recovered])).toEqual([recovered]);
    expect(reportsToFollow(own, [led, recovered])).toEqual([led]);
  });

  it('follows a survivor that is recovered a second time', () => {
    const again = report(8, { formerClusterId: formatId(6), recoveredClusterIds: [own.clusterId, formatId(8)] });
    expect(reportsToFollow(own, [again])).toEqual([again]);
  });

  it('says in headers what it remembers; without them, nothing is known', () => {
    const memory = { kind: 'remembers', clusterId: own.clusterId, peerUrls: ['http://a:1', 'unix:///ä,&b'] } as const;
    expect(memoryInHeaders(memoryHeaders(memory))).toEqual(memory);
    expect(memoryInHeaders({})).toBeNull();
  });
});
