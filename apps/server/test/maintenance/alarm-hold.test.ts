import { expect, it } from 'vitest';
import { AlarmHold } from '../../src/maintenance/alarm-hold.js';

it('an alarm stays twice as long whenever it returns within a minute, up to five minutes', () => {
  const hold = new AlarmHold();
  let seconds = 0;
  const heldAfter = (pauseSeconds: number): number => {
    seconds += pauseSeconds;
    const raisedAt = seconds;
    while (!hold.isOver(true, 1000 * seconds)) seconds++;
    hold.cleared(1000 * seconds);
    return seconds - raisedAt;
  };
  expect([0, 0, 59, 1, 1, 1, 1, 1, 60].map(heldAfter)).toEqual([5, 10, 20, 40, 80, 160, 300, 300, 5]);
});
