/** The number of voters by the section "The number of voters" of docs/reference/ladder.md. It never asks the product. */

export class ExpectedVoters {
  private mode: 'auto' | 'recorded' | 'set' = 'auto';
  /** The voters that were promoted beyond a size that was set. */
  private extra = 0;

  constructor(private size: number) {}

  /** The number of voters if this many machines could vote. */
  among(machines: number): number {
    return Math.min(this.size + this.extra, machines);
  }

  get hasExtra(): boolean {
    return this.extra > 0;
  }

  set(size: number): void {
    [this.mode, this.size, this.extra] = ['set', size, 0];
  }

  standbyRegisters(): void {
    if (this.mode === 'auto') [this.mode, this.size] = ['recorded', this.size | 1];
  }

  losesDisk(): void {
    if (this.mode === 'auto') this.mode = 'recorded';
  }

  /** `machines` could vote before this one. */
  gains(how: 'add' | 'promote', machines: number): void {
    if (machines < this.size) return;
    if (this.mode !== 'set') this.size += 1;
    else if (how === 'promote') this.extra += 1;
  }

  loses(how: 'remove' | 'drain' | 'remove-failed'): void {
    if (this.mode === 'set') this.extra = Math.max(0, this.extra - 1);
    else if (this.size % 2 === 0 || (this.size > 3 && (how === 'remove' || this.mode === 'auto'))) this.size -= 1;
  }
}
