const examplesMax = 3;

/** Lists the first few items of a finding, and counts the rest. */
export function examples(items: readonly string[]): string {
  const listed = items.slice(0, examplesMax).join(', ');
  return items.length > examplesMax ? `${listed} and ${items.length - examplesMax} more` : listed;
}
