import type { Holding } from '../logic/grants/holding.ts';

/** The reason of a grant's aborted signal: an `Error` with the fields of the event `lost` or `ended`. */
export function abortReason({ feature, end }: Holding): Error {
  if (end === null) return Object.assign(new Error(`The seat for "${feature}" was lost.`), { type: 'lost' });
  const why = end.note ? `${end.code}: ${end.note}` : end.code;
  return Object.assign(new Error(`The checkout of "${feature}" ended (${why}).`), { type: 'ended', ...end });
}
