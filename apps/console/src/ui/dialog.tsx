// Modal dialogs. The browser keeps the focus inside, and closes them on Escape.
import './overlays.css';
import { useSignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { Button } from './button.js';
import { Failure } from './states.js';
import { Toasts, toast } from './toasts.js';

interface DialogProps {
  readonly title: string;
  readonly wide?: boolean | undefined;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** It is open as long as it is rendered. Afterwards the focus is where it was before. */
export function Dialog({ title, wide, onClose, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const element = dialog.current;
    // What was said before is not about this dialog.
    toast('');
    element?.showModal();
    element?.querySelector<HTMLElement>('input, select, textarea')?.focus();
    return () => element?.close();
  }, []);
  return (
    <dialog ref={dialog} class={wide ? 'wide' : undefined} aria-labelledby={id} onCancel={onClose}>
      <div class="dialog-head">
        <h2 id={id}>{title}</h2>
        <Button kind="quiet" small icon="close" label="Close" onClick={onClose} />
      </div>
      <div class="stack">{children}</div>
      <Toasts />
    </dialog>
  );
}

interface ConfirmProps extends DialogProps {
  /** The text of the button. It names the effect: "Delete 3 keys", not "OK". */
  readonly action: string;
  readonly danger?: boolean | undefined;
  readonly forbidden?: string | undefined;
  readonly run: () => Promise<unknown>;
  /** What is said after `run` has succeeded. */
  readonly done?: string;
}

/** Asks before `run`. It closes if that succeeds, and shows the error if not. */
export function Confirm({ action, danger, forbidden, run, done, children, ...dialog }: ConfirmProps) {
  const running = useSignal(false);
  const failure = useSignal<unknown>(undefined);
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (running.value || forbidden !== undefined) return;
    running.value = true;
    failure.value = undefined;
    try {
      await run();
      if (done !== undefined) toast(done);
      dialog.onClose();
    } catch (error) {
      failure.value = error;
    }
    running.value = false;
  };
  return (
    <Dialog {...dialog}>
      <form class="stack" onSubmit={submit}>
        {children}
        {failure.value !== undefined && <Failure error={failure.value} />}
        <div class="row dialog-foot">
          <Button onClick={dialog.onClose}>Cancel</Button>
          <Button
            type="submit"
            kind={danger ? 'danger' : 'primary'}
            forbidden={running.value ? 'The cluster has not answered yet.' : forbidden}
          >
            {action}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
