// One short message at the bottom of the page, which screen readers say too.
import './overlays.css';
import { signal } from '@preact/signals';

const SHOWN_MS = 6000;

const message = signal('');
let timer: ReturnType<typeof setTimeout> | undefined;

export function toast(text: string): void {
  message.value = text;
  clearTimeout(timer);
  timer = setTimeout(() => {
    message.value = '';
  }, SHOWN_MS);
}

/** A modal dialog hides the rest of the page, so it has one of its own. */
export function Toasts() {
  return (
    <div class="toasts" role="status">
      {message.value !== '' && <p>{message.value}</p>}
    </div>
  );
}
