// A confirmation that reads its effect when it opens, and applies only the effect that it has displayed.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { Confirm, type ConfirmProps, type RunOptions } from './dialog.js';
import { Loaded } from './states.js';
import { useLoad } from './use-load.js';

/** What the dialog displays no longer holds. */
export class OutdatedError extends Error {}

interface Props<State> extends Pick<ConfirmProps, 'title' | 'wide' | 'danger' | 'done' | 'onClose'> {
  readonly read: (options: RunOptions) => Promise<State>;
  readonly effect?: (state: State) => ComponentChildren;
  readonly action: string | ((state: State | undefined) => string);
  readonly forbidden?: (state: State) => string | undefined;
  /** Throws OutdatedError, and changes nothing, if the state is no longer the displayed one. */
  readonly run: (displayed: State, options: RunOptions) => Promise<unknown>;
  readonly children?: ComponentChildren;
}

export function BoundConfirm<State>({ read, effect, action, forbidden, run, children, ...dialog }: Props<State>) {
  const [review, setReview] = useState({ round: 0, isOutdated: false });
  const load = useLoad((signal) => read({ signal }), [review.round]);
  const state = load.value;
  const apply = async (options: RunOptions): Promise<void> => {
    try {
      await run(state as State, options);
    } catch (error) {
      // It is not read again automatically: a double click would confirm an effect that nobody has seen.
      if (error instanceof OutdatedError) setReview({ ...review, isOutdated: true });
      throw error;
    }
  };
  const obstacle = state === undefined ? 'The effect is not known yet.' : forbidden?.(state);
  return (
    <Confirm
      {...dialog}
      action={typeof action === 'string' ? action : action(state)}
      forbidden={review.isOutdated ? 'Review the effect again first.' : obstacle}
      run={apply}
      onReview={review.isOutdated ? () => setReview({ round: review.round + 1, isOutdated: false }) : undefined}
    >
      {children}
      <Loaded load={load}>{(loaded) => (obstacle === undefined ? effect?.(loaded) : <p>{obstacle}</p>)}</Loaded>
    </Confirm>
  );
}
