// The frame around every view: the cluster's id and health, navigation, user and theme.
import './shell.css';
import { useEffect, useErrorBoundary, useLayoutEffect, useRef } from 'preact/hooks';
import { healthOf } from '../cluster/health.js';
import { discardInterruptedEdits, InterruptedEdits } from '../keys/interrupted-edit.js';
import { href, route } from '../session/route.js';
import { phase, picture, reconnect, user } from '../session/session.js';
import { Button } from '../ui/button.js';
import { hexId } from '../ui/format.js';
import { Icon } from '../ui/icon.js';
import { Badge, Page } from '../ui/layout.js';
import { Empty, Failure } from '../ui/states.js';
import { Toasts } from '../ui/toasts.js';
import { Brand } from './brand.js';
import { Gate } from './gate.js';
import { HealthWarning } from './health-warning.js';
import { Reopen } from './reopen.js';
import { ThemeButton } from './theme.js';
import { VIEWS, type ViewEntry } from './views.js';

export function App() {
  return phase.value.kind === 'open' ? <Shell /> : <Gate />;
}

function Shell() {
  const { view } = route.value;
  const entry = view === '' ? VIEWS[0] : VIEWS.find(({ id }) => id === view);
  const main = useRef<HTMLElement>(null);
  const shown = useRef(entry);
  useEffect(() => {
    // As after a real link, keyboard and screen reader go on in the new content.
    if (shown.current !== entry) {
      main.current?.focus({ preventScroll: true });
      scrollTo(0, 0);
    }
    shown.current = entry;
  }, [entry]);
  return (
    <div class="shell">
      <header class="side">
        <button type="button" class="button skip" onClick={() => main.current?.focus()}>
          Skip to the content
        </button>
        <Brand />
        <ClusterBadge viewTitle={entry?.title ?? 'Not found'} />
        <nav aria-label="Views">
          {VIEWS.map(({ id, title, icon }) => (
            <a key={id} href={href(id)} aria-current={id === entry?.id ? 'page' : undefined}>
              <Icon name={icon} />
              {title}
            </a>
          ))}
        </nav>
        <div class="own-user">
          <bdi class="muted">{user.value?.name ?? 'No authentication'}</bdi>
          <ThemeButton />
          {user.value !== null && <Button kind="quiet" small icon="leave" label="Log out" onClick={endSession} />}
        </div>
      </header>
      <main ref={main} class="stack" tabIndex={-1}>
        {entry !== VIEWS[0] && <HealthWarning />}
        <Reopen />
        <InterruptedEdits />
        {entry === undefined ? <NotFound /> : <Guarded key={entry.id} {...entry} />}
      </main>
      <Toasts />
    </div>
  );
}

function endSession(): void {
  discardInterruptedEdits();
  reconnect();
}

/** A view that throws leaves the others usable. */
function Guarded({ title, View }: ViewEntry) {
  const [error, reset] = useErrorBoundary((thrown) => reportError(thrown));
  if (error === undefined) return <View />;
  return (
    <Page title={title}>
      <Failure error={error} retry={reset} />
    </Page>
  );
}

function NotFound() {
  return (
    <Page title="Not found">
      <Empty icon="search" title="The console has no such view">
        <a href={href('')}>Go to the cluster</a>
      </Empty>
    </Page>
  );
}

/** Shows which cluster this is and how it is doing, in the frame and in the tab's title. */
function ClusterBadge({ viewTitle }: { readonly viewTitle: string }) {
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
