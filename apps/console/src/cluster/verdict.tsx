// The top of the first view: how many machines may fail now, and what to do if the cluster has stopped.
import './verdict.css';
import type { ClusterPicture } from '@understudy/client';
import { bytes, count, duration, plural } from '../ui/format.js';
import { Icon } from '../ui/icon.js';
import { Facts, type Tone } from '../ui/layout.js';
import { Notice } from '../ui/states.js';
import { Prose } from './prose.js';

/** An election that takes less needs no advice. */
export const ELECTION_MS = 3000;

export function Verdict({ picture }: { readonly picture: ClusterPicture }) {
  const { state, lost } = picture;
  const { tone, tolerance, headline, reason } = judge(picture);
  const needsAdvice = lost === undefined && (state.condition === 'no-quorum' || state.ageMs > ELECTION_MS);
  return (
    <section class="verdict card" data-tone={tone} aria-label="Condition">
      <div class="verdict-words">
        <span class="verdict-mark" aria-hidden="true">
          {tolerance ?? <Icon name="warning" />}
        </span>
        <div>
          <h2 aria-live="polite">{headline}</h2>
          <p class="muted">
            <Prose text={reason} />
          </p>
        </div>
      </div>
      {lost === undefined && <Figures picture={picture} />}
      {needsAdvice && state.advice.length > 0 && (
        <Notice tone={tone} title="What to do">
          <ol>
            {state.advice.map((text) => (
              <li key={text}>
                <Prose text={text} />
              </li>
            ))}
          </ol>
        </Notice>
      )}
    </section>
  );
}

interface Judgement {
  readonly tone: Tone;
  readonly tolerance?: number;
  readonly headline: string;
  readonly reason: string;
}

function judge({ state, lost }: ClusterPicture): Judgement {
  if (lost !== undefined) {
    const time = new Date(state.timeMs).toLocaleTimeString('en-GB');
    const reason = `Below is the cluster as it was at ${time}. The page keeps trying; check the machines and your network.`;
    return { tone: 'bad', headline: 'No machine answers this page', reason };
  }
  const { condition, status, summary: reason } = state;
  if (condition === 'no-quorum') return { tone: 'bad', headline: 'The quorum is lost', reason };
  if (!state.confirmed || status === undefined) return { tone: 'warn', headline: 'The cluster has no leader', reason };
  const { failureTolerance: tolerance, answeringVoters, voters, quorum, paused } = status;
  const headline = `Survives ${tolerance === 0 ? 'no failure' : plural(tolerance, 'failure')}`;
  const tone = condition === 'healthy' && tolerance > 0 ? 'good' : 'warn';
  const votes = `${answeringVoters} of ${plural(voters, 'voter')} ${answeringVoters === 1 ? 'answers' : 'answer'}`;
  return {
    tone,
    tolerance,
    headline,
    reason: `${votes}, and a write needs ${quorum}.${paused ? ' The automation is paused.' : ''}`,
  };
}

function Figures({ picture: { state } }: { readonly picture: ClusterPicture }) {
  const { status, reports, confirmed, ageMs } = state;
  if (!confirmed) return <Facts items={[['Without a leader for', duration(Math.round(ageMs / 1000) * 1000)]]} />;
  const report = reports.find(({ id }) => id === status?.leader);
  return (
    <Facts
      items={[
        ['Revision', status?.header && count(status.header.revision)],
        ['Keys', report && count(report.keys)],
        ['Data', report && `${bytes(report.usedBytes)} of ${bytes(report.quotaBytes)}`],
      ]}
    />
  );
}
