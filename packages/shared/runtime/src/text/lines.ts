/** Converts all line ends to line feeds. CR CR LF, which two conversions in a row produce, is one line end. */
export function withLineFeeds(text: string): string {
  return text.replaceAll(/\r+\n?/g, (end) => (end.endsWith('\n') ? '\n' : '\n'.repeat(end.length)));
}

/** The line of the character at `offset`, from 1. */
export function lineAt(text: string, offset: number): number {
  return withLineFeeds(text.slice(0, offset)).split('\n').length;
}
