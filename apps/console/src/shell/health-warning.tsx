// Says that the cluster is in trouble, in the views that do not show its health.
import { healthOf } from '../cluster/health.js';
import { Prose } from '../cluster/prose.js';
import { href } from '../session/route.js';
import { picture } from '../session/session.js';
import { Notice } from '../ui/states.js';

export function HealthWarning() {
  const { level, tone, sentence } = healthOf(picture());
  if (level === 'Healthy') return null;
  return (
    <Notice tone={tone} title={level}>
      <p>
        <Prose text={sentence} /> <a href={href('cluster')}>See what to do</a>
      </p>
    </Notice>
  );
}
