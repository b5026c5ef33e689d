/** A source that a failed call has tried, as in `details.sources` of its error. */
export interface TriedSource {
  readonly kind: string;
  readonly path?: string | undefined;
  readonly code: string;
}

/** Adds the list of the sources that were tried to a message. */
export function withTriedSources(message: string, sources: readonly TriedSource[] | undefined): string {
  if (sources === undefined) return message;
  const tried = sources.map(({ kind, path = kind, code }) => `${path} (${code})`);
  return `${message} Tried: ${tried.join(', ')}.`;
}
