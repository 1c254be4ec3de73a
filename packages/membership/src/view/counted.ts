/** A number and its noun, for texts: `1 learner`, `2 learners`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

export function countedEntries(count: number): string {
  return `${count} ${count === 1 ? 'entry' : 'entries'}`;
}

export function thereAre(count: number, noun: string): string {
  return `there ${count === 1 ? 'is' : 'are'} ${counted(count, noun)}`;
}
