/** What the view of keys shows. It is kept in the address, so links and the back button work. Keys are spelt. */
import { route } from '../session/route.js';

export type Place = {
  readonly prefix?: string | undefined;
  /** Set for the view without folders. */
  readonly flat?: string | undefined;
  /** The first key of the page. */
  readonly start?: string | undefined;
  /** The key that is open. */
  readonly key?: string | undefined;
  /** The revision at which it is shown; without one, it follows every change. */
  readonly at?: string | undefined;
};

export function currentPlace(): Place {
  const get = (name: keyof Place): string | undefined => route.value.params.get(name) || undefined;
  return { prefix: get('prefix'), flat: get('flat'), start: get('start'), key: get('key'), at: get('at') };
}
