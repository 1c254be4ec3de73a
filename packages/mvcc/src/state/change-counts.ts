/**
 * How many changes each revision has that is not compacted. A store may skip a damaged record without an error, and a
 * read of history notices that only by counting.
 */
const PAGE_REVISIONS = 1024;

export class ChangeCounts {
  private readonly pages = new Map<number, Uint32Array>();
  /** Earlier revisions are not counted. */
  private first = 0;

  add(main: number): void {
    if (main < this.first) return;
    const number = Math.floor(main / PAGE_REVISIONS);
    let page = this.pages.get(number);
    if (page === undefined) {
      page = new Uint32Array(PAGE_REVISIONS);
      this.pages.set(number, page);
    }
    (page[main % PAGE_REVISIONS] as number)++;
  }

  /** The counted changes of the revisions from `first` to `last`, inclusive. */
  between(first: number, last: number): number {
    let count = 0;
    for (let main = Math.max(first, this.first); main <= last; main++) {
      count += this.pages.get(Math.floor(main / PAGE_REVISIONS))?.[main % PAGE_REVISIONS] ?? 0;
    }
    return count;
  }

  forgetBefore(revision: number): void {
    this.first = Math.max(this.first, revision);
    for (const number of this.pages.keys()) {
      if ((number + 1) * PAGE_REVISIONS <= revision) this.pages.delete(number);
    }
  }
}
