// The choice between the light and the dark theme. It is the only thing that the page stores in the browser.
import { effect, signal } from '@preact/signals';
import { Button } from '../ui/button.js';

const STORED_AS = 'understudy-theme';
const NEXT = { system: 'dark', dark: 'light', light: 'system' } as const;

/** A browser may forbid storage. Then the choice lasts as long as the page. */
function withStorage<T>(use: (storage: Storage) => T): T | undefined {
  try {
    return use(localStorage);
  } catch {
    return undefined;
  }
}

const stored = withStorage((storage) => storage.getItem(STORED_AS));
const theme = signal<keyof typeof NEXT>(stored === 'dark' || stored === 'light' ? stored : 'system');

effect(() => {
  document.documentElement.dataset['theme'] = theme.value;
});

export function ThemeButton() {
  const next = NEXT[theme.value];
  const change = (): void => {
    theme.value = next;
    withStorage((storage) => storage.setItem(STORED_AS, next));
  };
  return <Button kind="quiet" small icon="theme" label={`Theme: ${theme.value}. Change to ${next}`} onClick={change} />;
}
