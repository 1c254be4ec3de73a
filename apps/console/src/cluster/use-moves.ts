// Lets machines glide from their old place on the ladder to their new one, and keeps the focus on them.
import type { RefObject } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

const MOVE = { duration: 650, easing: 'cubic-bezier(0.3, 0, 0.1, 1)' };

interface Place {
  readonly element: HTMLElement;
  readonly left: number;
  readonly top: number;
}

/** For the elements with `data-machine` in the returned one, which must be their offset parent. */
export function useMoves(): RefObject<HTMLDivElement | null> {
  const root = useRef<HTMLDivElement>(null);
  const places = useRef(new Map<string | undefined, Place>());
  const focused = useRef<HTMLElement | null>(null);
  useLayoutEffect(() => {
    const note = ({ target }: FocusEvent): void => {
      // A dialog returns the focus when it closes, but cannot if the machine has moved meanwhile.
      if (target instanceof Element && !target.closest('dialog')) focused.current = target.closest('[data-machine]');
    };
    document.addEventListener('focusin', note);
    return () => document.removeEventListener('focusin', note);
  }, []);
  useLayoutEffect(() => {
    const before = places.current;
    places.current = new Map();
    for (const element of root.current?.querySelectorAll<HTMLElement>('[data-machine]') ?? []) {
      const key = element.dataset['machine'];
      const { offsetLeft: left, offsetTop: top } = element;
      places.current.set(key, { element, left, top });
      const hasLostFocus = focused.current?.isConnected === false && focused.current.dataset['machine'] === key;
      if (hasLostFocus) element.querySelector('button')?.focus({ preventScroll: true });
      const old = before.get(key);
      // On another rung it is another element.
      if (old === undefined || old.element === element) continue;
      if (matchMedia('(prefers-reduced-motion)').matches) continue;
      element.animate({ translate: [`${old.left - left}px ${old.top - top}px`, '0 0'], zIndex: [1, 1] }, MOVE);
    }
  });
  return root;
}
