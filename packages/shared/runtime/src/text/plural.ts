/** The form of a noun or verb that goes with a count: `pluralForm(2, 'is', 'are')` is `are`. */
export function pluralForm(count: number, one: string, many = `${one}s`): string {
  return count === 1 ? one : many;
}

/** A count with its noun: `1 seat`, `0 free seats`. */
export function plural(count: number, one: string, many?: string): string {
  return `${count} ${pluralForm(count, one, many)}`;
}
