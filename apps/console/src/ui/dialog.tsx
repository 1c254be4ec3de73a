// Modal dialogs. Each names its cluster, since it covers the frame that does.
import './overlays.css';
import { useSignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { blockNavigation, route } from '../session/route.js';
import { clusterId } from '../session/session.js';
import { Button } from './button.js';
import { hexId } from './format.js';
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
  const cancel = (event: Event): void => {
    // A file chooser that is dismissed sends the same event.
    if (event.target !== dialog.current) return;
    event.preventDefault();
    onClose();
  };
  // Browsers close a dialog at the second Escape, even if the page objects.
  const reopen = (): void => dialog.current?.showModal();
  return (
    <dialog
      ref={dialog}
      class={wide ? 'wide' : undefined}
      aria-labelledby={id}
      onCancel={cancel}
      onClose={reopen}
      onKeyDown={ignoreHeldEnter}
    >
      <div class="dialog-head">
        <div>
          <h2 id={id}>{title}</h2>
          <p class="muted">
            Cluster <span class="mono">{hexId(clusterId.value ?? 0)}</span> at {location.host}
          </p>
        </div>
        <Button kind="quiet" small icon="close" label="Close" onClick={onClose} />
      </div>
      <div class="stack">{children}</div>
      <Toasts />
    </dialog>
  );
}

function ignoreHeldEnter(event: KeyboardEvent): void {
  if (event.key === 'Enter' && event.repeat && !(event.target instanceof HTMLTextAreaElement)) event.preventDefault();
}

/** Options for every call of a dialog. Closing it aborts the signal, so nothing is sent or retried afterwards. */
export interface RunOptions {
  readonly signal: AbortSignal;
}

export type Run = (options: RunOptions) => Promise<unknown>;

export interface ConfirmProps extends DialogProps {
  /** The text of the button. It names the effect: "Delete 3 keys", not "OK". */
  readonly action: string;
  readonly danger?: boolean | undefined;
  readonly forbidden?: string | undefined;
  readonly run: Run;
  /** A second button that goes ahead despite a warning. Enter in a field never presses it. */
  readonly override?: { readonly action: string; readonly run: Run } | undefined;
  /** Offered with a failure that needs a fresh look at the effect. */
  readonly onReview?: (() => void) | undefined;
  /** Closing would lose the user's work, so it needs a confirmation. */
  readonly unsaved?: boolean;
  /** The message after `run` has succeeded. */
  readonly done?: string;
}

/** Asks before `run`. It closes if that succeeds, and shows the error if not. */
export function Confirm({
  action,
  danger,
  forbidden,
  run,
  override,
  onReview,
  unsaved,
  done,
  children,
  ...dialog
}: ConfirmProps) {
  const { start, reset, busy, failure } = useRun(() => {
    if (done !== undefined) toast(done);
    dialog.onClose();
  });
  const [discarding, setDiscarding] = useState(false);
  const leave = (): void => {
    if (busy) toast('Cancelled. A request that was already sent may still take effect.');
    reset();
    dialog.onClose();
  };
  const close = unsaved ? () => setDiscarding(true) : leave;
  useLayoutEffect(() => (unsaved ? blockNavigation(close) : undefined), [unsaved]);
  const review = (): void => {
    reset();
    onReview?.();
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    if (forbidden === undefined && !discarding) void start(run);
  };
  return (
    <Dialog {...dialog} onClose={close}>
      <form class="stack" onSubmit={submit} onInput={() => setDiscarding(false)}>
        {children}
        {failure !== undefined && (
          <div class="stack" ref={reveal}>
            <Failure error={failure} />
            {onReview && (
              <Button icon="refresh" onClick={review}>
                Review again
              </Button>
            )}
          </div>
        )}
        {discarding ? (
          <div key="discard" class="row dialog-foot">
            <strong role="alert">Discard your changes?</strong>
            <Button kind="danger" onClick={leave}>
              Discard
            </Button>
            <Button onClick={() => setDiscarding(false)}>Keep editing</Button>
          </div>
        ) : (
          <div class="row dialog-foot">
            {override && (
              <Button kind="danger" forbidden={busy} onClick={() => start(override.run)}>
                {override.action}
              </Button>
            )}
            <Button onClick={close}>Cancel</Button>
            <Button type="submit" kind={danger ? 'danger' : 'primary'} forbidden={busy ?? forbidden}>
              {action}
            </Button>
          </div>
        )}
      </form>
    </Dialog>
  );
}

/** Only at the end of the dialog do its sticky buttons cover nothing, however many rows they take. */
function reveal(element: HTMLElement | null): void {
  const dialog = element?.closest('dialog');
  dialog?.scrollTo(0, dialog.scrollHeight);
}

/** Runs one action at a time. `reset` aborts it, and clears its failure. */
function useRun(onSuccess: () => void) {
  const running = useSignal<AbortController | undefined>(undefined);
  const failure = useSignal<unknown>(undefined);
  const reset = (): void => {
    running.value?.abort();
    failure.value = undefined;
  };
  // A dialog also disappears if its own action removes its subject. Only navigation means that the user has left.
  useLayoutEffect(() => {
    const openedAt = route.peek();
    return () => {
      if (route.peek() !== openedAt) reset();
    };
  }, []);
  const start = async (run: Run): Promise<void> => {
    if (running.value !== undefined) return;
    running.value = new AbortController();
    failure.value = undefined;
    const { signal } = running.value;
    try {
      await run({ signal });
      if (!signal.aborted) onSuccess();
    } catch (error) {
      failure.value = error;
    }
    running.value = undefined;
  };
  return { start, reset, busy: running.value && 'The cluster has not answered yet.', failure: failure.value };
}
