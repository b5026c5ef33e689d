import type { WireConsumption } from '@lic/protocol/internal';

/** The units of a metered feature that one call has used: the result of {@link Client.consume}. */
export interface Consumed {
  /** The name of the metered feature. */
  readonly feature: string;
  /** The licensed version. */
  readonly version: string;
  /** The number of units used. With `countMin`, it may be lower than the requested `count`. */
  readonly count: number;
  /** The number of licensed units that remain for this version. */
  readonly left: number;
  /** When the units are next reset, by the servers' time. Undefined if they never are. */
  readonly resetsAt: Date | undefined;
  /** Whether the consumption exceeded the licensed count, as the license allows. */
  readonly overdraft: boolean;
  /** Whether the license has expired, and is in its grace period. */
  readonly inGrace: boolean;
}

export function describeConsumed(consumption: WireConsumption): Consumed {
  const { feature, version, count, left, resetsAtMs, overdraft = false, inGrace = false } = consumption;
  const resetsAt = resetsAtMs === undefined ? undefined : new Date(resetsAtMs);
  return { feature, version, count, left, resetsAt, overdraft, inGrace };
}
