/** An editor disappears unasked if the page needs a login or finds another cluster. What was typed is handed back. */
import { signal } from '@preact/signals';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { confirmUnload } from '../session/route.js';
import { Button } from '../ui/button.js';
import { Field } from '../ui/fields.js';
import { Card } from '../ui/layout.js';

interface Edit {
  readonly name: string;
  readonly text: string;
}

const interrupted = signal<readonly Edit[]>([]);

/** Keeps `unsaved` if the component disappears in any other way than by the returned function, which calls `onClose`. */
export function useEditRescue(unsaved: Edit | undefined, onClose: () => void): () => void {
  const latest = useRef(unsaved);
  const isClosed = useRef(false);
  latest.current = unsaved;
  useLayoutEffect(
    () => () => {
      if (latest.current && !isClosed.current) interrupted.value = [...interrupted.value, latest.current];
    },
    [],
  );
  return () => {
    isClosed.current = true;
    onClose();
  };
}

export function discardInterruptedEdits(): void {
  interrupted.value = [];
}

export function InterruptedEdits() {
  const edits = interrupted.value;
  useLayoutEffect(() => (edits.length > 0 ? confirmUnload() : undefined), [edits]);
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
