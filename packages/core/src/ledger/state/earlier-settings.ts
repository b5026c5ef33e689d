import type { LedgerSettings } from '../commands/commands.ts';
import type { FieldStream } from './field-stream.ts';

/** The bounds of the settings that were replaced, while seats may still be held under them (guarantee L1 Lease). */
export interface EarlierSettings {
  /** Settings whose holds are at least as long as those of each replaced set. */
  readonly longest: LedgerSettings;
  /** The shortest hold under any replaced set, without the lease extension. */
  readonly shortestHoldMs: number;
}

/** Streams the earlier settings. A snapshot reader has none yet, and gets the stored ones. */
export function streamEarlierSettings(
  stream: FieldStream,
  earlier: EarlierSettings | undefined,
): EarlierSettings | undefined {
  const json = stream.text(earlier === undefined ? '' : JSON.stringify(earlier));
  return json === '' ? undefined : (earlier ?? (JSON.parse(json) as EarlierSettings));
}
