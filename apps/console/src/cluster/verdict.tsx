// The top of the first view: the cluster's health, and what to do if the cluster has stopped.
import { securityLine } from '@understudy/protocol/internal';
import './verdict.css';
import type { ClusterPicture } from '@understudy/client';
import { quotaUsage, sizeSentence } from '@understudy/protocol/internal';
import { count, duration, plural } from '../ui/format.js';
import { Icon } from '../ui/icon.js';
import { Facts } from '../ui/layout.js';
import { Notice } from '../ui/states.js';
import { healthOf } from './health.js';
import { Prose } from './prose.js';

/** An election that takes less needs no advice. */
const ELECTION_MS = 3000;

export function Verdict({ picture }: { readonly picture: ClusterPicture }) {
  const { state, lost } = picture;
  const { tone, level, sentence } = healthOf(picture);
  const needsAdvice = lost === undefined && (state.condition === 'no-quorum' || state.ageMs > ELECTION_MS);
  return (
    <section class="verdict card" data-tone={tone} aria-label="Condition">
      <div class="verdict-words">
        <span class="verdict-mark" aria-hidden="true">
          <Icon name={tone === 'good' ? 'check' : 'warning'} />
        </span>
        <div>
          <h2 aria-live="polite">{level}</h2>
          <p class="verdict-sentence">
            <Prose text={sentence} />
          </p>
          <p class="muted">
            <Prose text={evidenceOf(picture)} />
          </p>
          {state.status?.security && <p class="muted">{securityLine(state.status.security)}</p>}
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

function evidenceOf({ state: { status, confirmed, summary }, lost }: ClusterPicture): string {
  if (lost !== undefined) return 'The page keeps trying. Check the machines and your network.';
  if (!confirmed || status === undefined) return summary;
  const { answeringVoters, voters, quorum, paused } = status;
  const votes = `${answeringVoters} of ${plural(voters, 'voter')} ${answeringVoters === 1 ? 'answers' : 'answer'}`;
  return `${votes}, and the quorum is ${quorum}. ${sizeSentence(status)}${paused ? ' The automation is paused.' : ''}`;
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
        ['Data', report && quotaUsage(report)],
      ]}
    />
  );
}
