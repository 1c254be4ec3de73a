/**
 * A migration of a state of 0.2.0 sees new top-level fields with their initial values. Those values belong to the newest
 * version. So a step such as `state.fee ??= 3` must not see one, or a later step would convert it a second time.
 */

import { Transaction } from '../transaction/transaction.js';

/** Returns the `fields` that the migration sets only if they are missing. `data` has them all, and stays as it is. */
export function defaultedFields<Data extends object>(
  data: Data,
  fields: Iterable<string>,
  migrate: (data: Data) => void,
): string[] {
  const readsThenWrites = (field: string, start: Data): boolean => {
    const uses: string[] = [];
    const transaction = new Transaction(start, 'real');
    const watched = new Proxy(transaction.state, {
      get(state, key) {
        if (key === field) uses.push('read');
        return Reflect.get(state, key);
      },
      set(state, key, value) {
        if (key === field) uses.push('write');
        return Reflect.set(state, key, value);
      },
    });
    try {
      migrate(watched);
      return uses[0] === 'read' && uses[1] === 'write';
    } catch {
      return false;
    } finally {
      transaction.rollBack();
    }
  };
  return [...fields].filter(
    (field) => readsThenWrites(field, { ...data, [field]: undefined }) && !readsThenWrites(field, { ...data }),
  );
}
