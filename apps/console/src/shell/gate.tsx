// What is shown until a session is open: the login, or why the cluster cannot be reached.
import { useSignal } from '@preact/signals';
import type { ClusterChange } from '@understudy/client';
import type { ComponentChildren, TargetedSubmitEvent } from 'preact';
import { InterruptedEdits } from '../keys/interrupted-edit.js';
import { HOME, IS_DIRECT, whyRefused } from '../session/endpoints.js';
import { connect, phase } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Field } from '../ui/fields.js';
import { hexId } from '../ui/format.js';
import { Card } from '../ui/layout.js';
import { Failure, Loading, Notice } from '../ui/states.js';
import { useLoad } from '../ui/use-load.js';
import { Brand } from './brand.js';
import { Reopen } from './reopen.js';

export function Gate() {
  const now = phase.value;
  return (
    <main class="gate stack">
      <Brand />
      {now.kind !== 'cluster-changed' && <Reopen />}
      {now.kind === 'connecting' && (
        <Step title="Connecting">
          <Loading text={HOME} />
        </Step>
      )}
      {now.kind === 'login' && <Login error={now.error} />}
      {now.kind === 'unreachable' && <Unreachable error={now.error} />}
      {now.kind === 'cluster-changed' && <ClusterChanged {...now.change} />}
      <InterruptedEdits />
    </main>
  );
}

function Step({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  return (
    <Card>
      <h1>{title}</h1>
      {children}
    </Card>
  );
}

function Login({ error }: { readonly error: unknown }) {
  const waiting = useSignal(false);
  const submit = async (event: TargetedSubmitEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    waiting.value = true;
    await connect({ user: String(form.get('user')), password: String(form.get('password')) });
    waiting.value = false;
  };
  return (
    <Step title="Log in">
      <form class="stack" onSubmit={submit}>
        <Field label="User">
          <input name="user" required autocomplete="username" autocapitalize="none" spellcheck={false} />
        </Field>
        <Field label="Password">
          <input name="password" type="password" autocomplete="current-password" />
        </Field>
        {error !== undefined && !waiting.value && <Failure title="You are not logged in." error={error} />}
        <Button type="submit" kind="primary" forbidden={waiting.value ? 'The password is being checked.' : undefined}>
          Log in
        </Button>
      </form>
      <p class="muted">Authentication is enabled. The page stores nothing, so a reload logs you out.</p>
    </Step>
  );
}

function ClusterChanged({ reason, expectedId, foundId }: ClusterChange) {
  const [title, cause] =
    reason === 'other-cluster'
      ? [
          'This address now leads to another cluster',
          `This page showed cluster ${hexId(expectedId)}, but cluster ${hexId(foundId)} answers now.`,
        ]
      : [
          'The cluster was restored or replaced',
          `Cluster ${hexId(foundId)} is at an earlier revision than this page has seen.`,
        ];
  return (
    <Step title={title}>
      <Failure title="The page has disconnected and dropped what it had loaded." error={cause} />
      <Button kind="primary" onClick={() => location.reload()}>
        Open cluster {hexId(foundId)}
      </Button>
    </Step>
  );
}

function Unreachable({ error }: { readonly error: unknown }) {
  const refusal = useLoad(whyRefused, [], 5000);
  return (
    <Step title="No member answers">
      <Failure title="The page keeps trying." error={refusal.value ?? error} />
      <Notice tone="plain" title="Are the members down?">
        <p>
          Start them again with the same data directories, or fix the network. That loses nothing. A standby has no
          data, so it cannot take their place or show their state.
        </p>
      </Notice>
      {!IS_DIRECT && (
        <Notice tone="plain" title="Is there a reverse proxy?">
          <p>
            It must pass WebSockets on. If it changes the Host header, start the machines with{' '}
            <code>--cors={location.origin}</code>. If it keeps it, use <code>--host-whitelist={location.hostname}</code>
            .
          </p>
        </Notice>
      )}
    </Step>
  );
}
