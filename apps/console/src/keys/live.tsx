/** The changes under the prefix, as they happen. */
import { href } from '../session/route.js';
import { isLive } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Badge, Card } from '../ui/layout.js';
import type { Place } from './place.js';
import type { Changes } from './use-changes.js';

export function LiveChanges({ changes, place }: { readonly changes: Changes; readonly place: Place }) {
  const { latest, stopped } = changes;
  return (
    <Card title="Live changes" actions={stopped === null && isLive.value && <Badge tone="good">watching</Badge>}>
      <div class="stack">
        <Paused changes={changes} />
        {latest.length === 0 && stopped === null && <p class="muted">Changes under this prefix appear here.</p>}
        {latest.length > 0 && (
          <ol class="changes">
            {latest.map(({ type, key, revision }, row) => (
              <li key={row}>
                <Badge tone={type === 'put' ? 'accent' : 'bad'}>{type}</Badge>
                <a class="mono" href={href('keys', { ...place, key, at: undefined })}>
                  {key}
                </a>
                <span class="muted">{revision}</span>
              </li>
            ))}
          </ol>
        )}
      </div>
    </Card>
  );
}

export function Paused({ changes: { stopped, resume } }: { readonly changes: Changes }) {
  if (stopped === null) return null;
  return (
    <div class="row" role="status">
      <span class="muted">Changes are no longer shown: {stopped}.</span>
      <Button small icon="refresh" onClick={resume}>
        Resume
      </Button>
    </div>
  );
}
