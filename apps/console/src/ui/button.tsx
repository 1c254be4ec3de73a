// A button. One that the user may not press stays visible and reachable, and says why.
import './button.css';
import type { ComponentChildren } from 'preact';
import { Icon, type IconName } from './icon.js';
import { toast } from './toasts.js';

interface ButtonProps {
  readonly kind?: 'primary' | 'danger' | 'quiet' | undefined;
  readonly small?: boolean;
  readonly icon?: IconName;
  /** The name for screen readers, if there is no text or the text needs its context. */
  readonly label?: string;
  /** The reason why it does nothing. */
  readonly forbidden?: string | undefined;
  readonly type?: 'submit';
  readonly onClick?: () => void;
  readonly children?: ComponentChildren;
}

export function Button({ kind, small, icon, label, forbidden, type, onClick, children }: ButtonProps) {
  const press = (event: Event): void => {
    if (forbidden === undefined) onClick?.();
    else {
      event.preventDefault();
      toast(forbidden);
    }
  };
  return (
    <button
      type={type ?? 'button'}
      class={small ? 'button small' : 'button'}
      data-kind={kind}
      aria-label={label}
      aria-disabled={forbidden === undefined ? undefined : true}
      title={forbidden ?? (children === undefined ? label : undefined)}
      onClick={press}
    >
      {icon && <Icon name={icon} />}
      {children}
    </button>
  );
}
