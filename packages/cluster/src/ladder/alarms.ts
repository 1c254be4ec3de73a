/** The alarms of the automatic membership that this leader has raised and that are still active. */
import type { RaisedAlarm } from '@understudy/membership';

export class Alarms {
  readonly #raised = new Map<string, RaisedAlarm>();

  get list(): RaisedAlarm[] {
    return [...this.#raised.values()];
  }

  set(alarm: RaisedAlarm, raised: boolean): void {
    const key = `${alarm.alarm} ${alarm.memberId}`;
    if (raised) this.#raised.set(key, alarm);
    else this.#raised.delete(key);
  }

  /** This member no longer leads: its successor makes its own observations. */
  clear(): void {
    this.#raised.clear();
  }
}
