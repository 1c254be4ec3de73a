/**
 * An editor disappears unasked if the page needs a login or finds another cluster. What was typed is handed back, but
 * never to another user, and never on the login screen.
 */
import { signal } from '@preact/signals';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { confirmUnload } from '../session/route.js';
import { phase, userName } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Field } from '../ui/fields.js';
import { Card } from '../ui/layout.js';

interface Edit {
  readonly name: string;
  readonly text: string;
}

interface InterruptedEdit extends Edit {
  /** Undefined if authentication was disabled: the edit then belongs to whoever uses the page. */
  readonly owner: string | undefined;
}

const interrupted = signal<readonly InterruptedEdit[]>([]);

const isOwn = ({ owner }: InterruptedEdit): boolean => owner === undefined || owner === userName.value;

/** Keeps `unsaved` if the component disappears in any other way than by the returned function, which calls `onClose`. */
export function useEditRescue(unsaved: Edit | undefined, onClose: () => void): () => void {
  const latest = useRef(unsaved);
  const isClosed = useRef(false);
  const owner = useRef<string>(undefined);
  latest.current = unsaved;
  // The session forgets its user before the editor disappears.
  owner.current = userName.value ?? owner.current;
  useLayoutEffect(
    () => () => {
      if (latest.current && !isClosed.current)
        interrupted.value = [...interrupted.value, { ...latest.current, owner: owner.current }];
    },
    [],
  );
  return () => {
    isClosed.current = true;
    onClose();
  };
}

export function discardInterruptedEdits(): void {
  interrupted.value = interrupted.value.filter((edit) => !isOwn(edit));
}

export function InterruptedEdits() {
  const all = interrupted.value;
  useLayoutEffect(() => (all.length > 0 ? confirmUnload() : undefined), [all]);
  if (all.length > 0 && phase.value.kind === 'login')
    return <p class="muted">An edit was interrupted. Log in as the same user to get its text back.</p>;
  const edits = all.filter(isOwn);
  if (edits.length === 0) return null;
  const discard = (
    <Button small onClick={discardInterruptedEdits}>
      Discard
    </Button>
  );
  return (
    <Card title="An edit was interrupted" actions={discard}>
      {edits.map(({ name, text }, at) => (
        <Field key={at} label={`Your text for ${name}`} hint="Copy it if you still need it: a reload discards it.">
          <textarea class="mono" readOnly rows={8} value={text} />
        </Field>
      ))}
    </Card>
  );
}
