// What is shown until a session is open: the login, or why the cluster cannot be reached.
import { useSignal } from '@preact/signals';
import type { ComponentChildren, TargetedSubmitEvent } from 'preact';
import { HOME, whyRefused } from '../session/endpoints.js';
import { logIn, phase, refreshSession } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Field } from '../ui/fields.js';
import { Card } from '../ui/layout.js';
import { Failure, Loading, Notice } from '../ui/states.js';
import { useLoad } from '../ui/use-load.js';
import { Brand } from './brand.js';

export function Gate() {
  const now = phase.value;
  return (
    <main class="gate stack">
      <Brand />
      {now.kind === 'connecting' && (
        <Step title="Connecting">
          <Loading text={HOME} />
        </Step>
      )}
      {now.kind === 'login' && <Login />}
      {now.kind === 'unreachable' && <Unreachable error={now.error} />}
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

function Login() {
  const failure = useSignal<unknown>(undefined);
  const waiting = useSignal(false);
  const submit = async (event: TargetedSubmitEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    waiting.value = true;
    failure.value = undefined;
    await logIn(String(form.get('user')), String(form.get('password'))).catch((error: unknown) => {
      failure.value = error;
    });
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
        {failure.value !== undefined && <Failure error={failure.value} />}
        <Button type="submit" kind="primary" forbidden={waiting.value ? 'The password is being checked.' : undefined}>
          Log in
        </Button>
      </form>
      <p class="muted">This cluster has users. The page stores nothing, so a reload logs you out.</p>
    </Step>
  );
}

function Unreachable({ error }: { readonly error: unknown }) {
  const refusal = useLoad(whyRefused, []);
  return (
    <Step title="No member answers">
      <Failure error={refusal.value ?? error} retry={refreshSession} />
      <Notice tone="plain" title="Is there a reverse proxy?">
        <p>
          It must pass WebSockets on. If it changes the Host header, start the machines with{' '}
          <code>--cors={location.origin}</code>. If it keeps it, use <code>--host-whitelist={location.hostname}</code>.
        </p>
      </Notice>
    </Step>
  );
}
