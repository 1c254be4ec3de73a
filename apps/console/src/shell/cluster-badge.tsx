// Which cluster this is and how it is doing, in the frame and in the tab's title.
import { useLayoutEffect } from 'preact/hooks';
import { healthOf } from '../cluster/health.js';
import { picture } from '../session/session.js';
import { hexId } from '../ui/format.js';
import { Badge } from '../ui/layout.js';

export function ClusterBadge({ viewTitle }: { readonly viewTitle: string }) {
  const { level, tone } = healthOf(picture());
  const clusterId = picture().state.status?.header?.clusterId;
  const name = clusterId ? `Cluster ${hexId(clusterId)}` : 'Unknown cluster';
  // A plain effect waits for the next paint, and a tab in the background does not paint.
  useLayoutEffect(() => {
    document.title = `${level} · ${viewTitle} · ${name}`;
    return () => {
      document.title = 'Understudy';
    };
  }, [level, viewTitle, name]);
  return (
    <p class="cluster-badge">
      <Badge tone={tone}>{level}</Badge> <span class="muted">{name}</span>
    </p>
  );
}
