// What a view shows in place of its content: that it loads, that there is nothing, or what went wrong.
import './states.css';
import { ClientError } from '@understudy/client';
import type { ComponentChildren } from 'preact';
import { user } from '../session/session.js';
import { Button } from './button.js';
import { Icon, type IconName } from './icon.js';
import type { Tone } from './layout.js';
import type { Load } from './use-load.js';

interface Titled {
  readonly title: ComponentChildren;
  readonly children?: ComponentChildren;
}

export function Empty({ icon, title, children }: Titled & { readonly icon: IconName }) {
  return (
    <div class="empty">
      <Icon name={icon} />
      <strong>{title}</strong>
      {children && <div class="muted">{children}</div>}
    </div>
  );
}

export function Notice({ tone, title, children }: Titled & { readonly tone: Tone }) {
  return (
    <div class="notice" data-tone={tone}>
      <Icon name={tone === 'good' ? 'check' : tone === 'warn' || tone === 'bad' ? 'warning' : 'info'} />
      <div>
        <strong>{title}</strong>
        {children}
      </div>
    </div>
  );
}

interface FailureProps {
  readonly error: unknown;
  /** By default it says what the error means for the user. */
  readonly title?: string;
  readonly retry?: (() => void) | undefined;
}

export function Failure({ error, title = headline(error), retry }: FailureProps) {
  return (
    <div class="failure" role="alert">
      <Notice tone="bad" title={title}>
        <p>{error instanceof Error ? error.message.replace(/^etcdserver: /, '') : String(error)}</p>
        {retry && (
          <Button small icon="refresh" onClick={retry}>
            Try again
          </Button>
        )}
      </Notice>
    </div>
  );
}

function headline(error: unknown): string {
  if (!(error instanceof ClientError)) return 'That did not work.';
  if (error.outcome === 'unknown') return 'No answer came. The change may have been made: check before you retry.';
  if (error.code === 'PERMISSION_DENIED') return `No role of ${user.value?.name ?? 'this user'} allows this.`;
  const isSilent = error.code === 'UNAVAILABLE' || error.code === 'DEADLINE_EXCEEDED';
  return isSilent ? 'The cluster cannot answer this now.' : 'The cluster refused this.';
}

export function Loading({ text = 'Loading…' }: { readonly text?: string }) {
  return (
    <p class="loading muted" role="status">
      {text}
    </p>
  );
}

export function Loaded<T>({ load, children }: { readonly load: Load<T>; children: (value: T) => ComponentChildren }) {
  if (load.error !== undefined) return <Failure error={load.error} retry={load.reload} />;
  return load.value === undefined ? <Loading /> : children(load.value);
}
