/** The due times of a cron expression in a time zone. */
import { Cron } from 'croner';
import { wrong } from '../contracts/arguments.js';

export class Schedule {
  /** Equal for equal expressions and zones. */
  readonly id: string;
  readonly #cron: Cron;

  /** @throws ClusterError `invalid-argument` */
  constructor(expression: string, timezone: string) {
    try {
      new Intl.DateTimeFormat('en', { timeZone: timezone });
    } catch {
      throw wrong('timezone', timezone, "the name of a time zone, such as 'Europe/Berlin'");
    }
    const refuse = (why: string) => wrong('the expression', expression, `a cron expression such as '0 3 * * *'${why}`);
    // Croner would take a text with a colon for a date.
    if (typeof expression !== 'string' || expression.includes(':')) throw refuse('');
    try {
      this.#cron = new Cron(expression, { timezone });
    } catch (error) {
      throw refuse(`: ${(error as Error).message.replace(/^CronPattern: /, '')}`);
    }
    if (this.after(new Date()) === null) throw refuse(', which has a time in the future');
    this.id = `${expression} ${timezone}`;
  }

  /** Null if there is none. */
  after(time: Date): Date | null {
    return this.#cron.nextRun(time);
  }

  /** The latest due time that is after `since` and not after `now`; null if there is none. */
  latest(since: Date, now: Date): Date | null {
    const isDue = (time: Date | null): time is Date => time !== null && time <= now;
    let due = this.after(since);
    // By halves, and only with `after`: so all copies get the same times, also around a change of daylight saving time.
    for (let stepMs = now.getTime() - since.getTime(); isDue(due); stepMs = Math.floor(stepMs / 2)) {
      let later = this.after(new Date(due.getTime() + stepMs));
      for (; isDue(later) && later > due; later = this.after(new Date(due.getTime() + stepMs))) due = later;
      if (stepMs === 0) return due;
    }
    return null;
  }
}
