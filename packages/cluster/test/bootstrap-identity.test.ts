import { describe, expect, it, vi } from 'vitest';
import { reportsToFollow, withInitialDirectories } from '../src/identity/followed-cluster.js';
import type { InitialDirectories } from '../src/identity/initial-directories.js';
import { BootstrapIdentity } from '../src/peers/bootstrap-identity.js';
import { bareReport, memoryHeaders, memoryInHeaders } from '../src/peers/cluster-memory.js';
import { formatId } from '../src/records/member-id.js';
import type { ClusterReport } from '../src/records/member-view.js';

const directory = (letter: string): string => letter.repeat(32);
/** The directories of members 1, 2, …; a dash for one that is not known. */
const directories = (letters: string): InitialDirectories =>
  Object.fromEntries(
    [...letters].flatMap((letter, at) => (letter === '-' ? [] : [[formatId(at + 1), directory(letter)]])),
  );

function memberOf(memberId: number, letter: string, known: string, removed: readonly number[] = []) {
  const own = { memberId, directoryId: directory(letter) };
  const deps = { own, hasLeft: (id: number) => removed.includes(id), onWiped: vi.fn(), onOtherBootstrap: vi.fn() };
  const bootstrap = new BootstrapIdentity(deps, directories(known));
  return { ...deps, bootstrap, hello: { ...own, founding: bootstrap.text } };
}

describe('two bootstraps with the same ids', () => {
  const survivor = () => memberOf(3, 'c', 'abc');

  it('the member on a new disk learns that it was wiped, whichever side calls', () => {
    const wiped = memberOf(1, 'd', 'de-');
    const old = survivor();
    expect(old.bootstrap.objection(wiped.hello)).toBe('wiped');
    expect(wiped.bootstrap.objection(old.hello)).toBe('wrong-cluster');
    expect([wiped.onWiped.mock.calls.length, old.onWiped.mock.calls.length]).toEqual([1, 0]);
  });

  it('a member that was added to the second one is refused too, and reported once', () => {
    const old = survivor();
    const { hello } = memberOf(9, 'f', 'de-');
    expect([old.bootstrap.objection(hello), old.bootstrap.objection(hello)]).toEqual([
      'wrong-cluster',
      'wrong-cluster',
    ]);
    expect(old.onOtherBootstrap.mock.calls).toEqual([[9]]);
  });

  it('neither stops the other if all machines were in both, or if the second has removed the survivor', () => {
    for (const second of [memberOf(1, 'd', 'def'), memberOf(1, 'd', 'de-', [3])]) {
      expect(second.bootstrap.objection(survivor().hello)).toBe('wrong-cluster');
      expect(second.onWiped).not.toHaveBeenCalled();
    }
    expect(survivor().bootstrap.objection(memberOf(1, 'd', 'def').hello)).toBe('wrong-cluster');
  });

  it('a wiped member of an earlier release is known by its directory', () => {
    expect(survivor().bootstrap.objection({ memberId: 1, directoryId: directory('d') })).toBe('wiped');
  });
});

it('members of one bootstrap admit each other, and merge the initial directories that they know', () => {
  const [one, other] = [memberOf(1, 'a', 'ab-'), memberOf(9, 'f', '-bc')];
  expect(one.bootstrap.objection(other.hello)).toBeNull();
  one.bootstrap.greeted(other.hello);
  one.bootstrap.greeted({ ...other.hello, founding: '{"x":1' });
  one.bootstrap.greeted({ ...other.hello, founding: '{"0000000000000004":4}' });
  expect(one.bootstrap.founders).toEqual(directories('abc'));
});

describe('a standby', () => {
  const report = (id: number, more: Partial<ClusterReport>): ClusterReport => ({
    ...bareReport(formatId(id)),
    ...more,
  });
  const own = report(7, { founders: directories('abc') });

  it('does not follow another bootstrap, also after messages without initial directories', () => {
    const later = withInitialDirectories(own, report(7, { appliedIndex: 9 }));
    expect(reportsToFollow(later, [report(7, { founders: directories('d') }), report(8, {}), own])).toEqual([own]);
  });

  it('does not follow a report that lacks a directory that it knows: it may be from another bootstrap', () => {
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

  it('sends the cluster that it remembers in headers; missing headers mean unknown', () => {
    const memory = { kind: 'remembers', clusterId: own.clusterId, peerUrls: ['http://a:1', 'unix:///ä,&b'] } as const;
    expect(memoryInHeaders(memoryHeaders(memory))).toEqual(memory);
    expect(memoryInHeaders({})).toBeNull();
  });
});
