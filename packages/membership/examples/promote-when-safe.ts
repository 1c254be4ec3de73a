import {
  type ClusterView,
  MEMBER_DEFAULTS,
  type MemberHealth,
  type MemberView,
  plan,
  resolvePolicy,
  trackMember,
} from '@understudy/membership';

// The policy: keep three voters, and promote a learner only after it has kept up for ten seconds.
const resolved = resolvePolicy({ activeSize: 3, stabilizationTimeMs: 10_000 });
if (!resolved.ok) throw new Error(resolved.text);
const { policy } = resolved;

const lastIndex = 5000; // The leader's log has 5,000 entries.
const health = new Map<number, MemberHealth>();

/** Records that a member answers and has `match` entries. Your Raft library knows both. */
function observe(id: number, role: 'voter' | 'learner', match: number, nowMs: number): MemberView {
  const progress = { answers: true, replication: 'replicate', match } as const;
  const track = trackMember(health.get(id), progress, { ...policy, lastIndex }, nowMs);
  health.set(id, track);
  const machine = { name: `n${id}`, peerUrls: [`http://n${id}:2380`], started: true, protocol: { min: 1, max: 1 } };
  return { ...MEMBER_DEFAULTS, ...machine, ...progress, id, role, track, promotion: 'auto' };
}

// The rest of the view: n1 is an established leader, and no other change is in progress.
const cluster: Omit<ClusterView, 'members'> = {
  leaderId: 1,
  term: 1,
  lastIndex,
  leadershipConfirmed: true,
  committedInTerm: true,
  configIndex: 1,
  configInFlight: false,
  outgoingVoters: [],
  electionTimeoutMs: 1000,
  protocol: 1,
  standbys: [],
  removals: [],
  alarms: [],
};

// The leader observes and plans twice a second. We print the plan every five seconds.
for (let nowMs = 0; nowMs <= 15_000; nowMs += 500) {
  const voters = [1, 2].map((id) => observe(id, 'voter', lastIndex, nowMs));
  const learner = observe(3, 'learner', nowMs < 5000 ? 100 : lastIndex, nowMs);
  const { actions, holds } = plan({ ...cluster, members: [...voters, learner] }, policy, nowMs);
  if (nowMs % 5000 !== 0) continue;
  for (const { text } of holds) console.log(`${nowMs / 1000}s, wait: ${text}`);
  for (const { text } of actions) console.log(`${nowMs / 1000}s, act: ${text}`);
}
