// Which view is shown. It is in the fragment of the address, so no server or proxy has to know the views.
import { signal } from '@preact/signals';

export interface Route {
  /** Empty for the first view. */
  readonly view: string;
  readonly params: URLSearchParams;
}

type Params = Readonly<Record<string, string | undefined>>;

function current(): Route {
  const [, view = '', query = ''] = /^#\/([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  return { view, params: new URLSearchParams(query) };
}

export const route = signal(current());

let onBlocked: (() => void) | undefined;

addEventListener('hashchange', ({ oldURL }) => {
  if (onBlocked === undefined) route.value = current();
  else {
    history.pushState(null, '', oldURL);
    onBlocked();
  }
});

/** Until the returned function is called, the back button only calls `onAttempt`, and the browser asks before a reload. */
export function blockNavigation(onAttempt: () => void): () => void {
  const allowUnload = confirmUnload();
  onBlocked = onAttempt;
  return () => {
    onBlocked = undefined;
    allowUnload();
  };
}

/** Until the returned function is called, the browser asks before it reloads or leaves the page. */
export function confirmUnload(): () => void {
  const ask = (event: Event): void => event.preventDefault();
  addEventListener('beforeunload', ask);
  return () => removeEventListener('beforeunload', ask);
}

export function href(view: string, params: Params = {}): string {
  const given = Object.entries(params).filter((entry): entry is [string, string] => entry[1] !== undefined);
  return given.length === 0 ? `#/${view}` : `#/${view}?${new URLSearchParams(given)}`;
}

export function go(view: string, params?: Params): void {
  location.hash = href(view, params);
}
