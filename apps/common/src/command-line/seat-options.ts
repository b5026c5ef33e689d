import { usageError } from '../system/usage-error.ts';
import { type CountOptions, checkedCount, featureCounts, type SeatCount } from './feature-counts.ts';

/** The protocol's limit of a wait in the queue. A job that has an agent does not load the protocol. */
export const waitMsMax = 86_400_000;

/** Options of a request for seats. With several features they apply to each. */
export interface SeatOptions extends SeatCount {
  /** The lowest acceptable version. */
  readonly version?: string;
  /** The release date of the product: a date or an instant. */
  readonly releasedAt?: string;
  /** Values that the license may share seats by. */
  readonly display?: string;
  readonly shareKey?: string;
}

/** The request for one feature, without undefined options. Throws a usage error if the counts contradict each other. */
export function seatsAskedFor(options: SeatOptions): SeatOptions {
  const { version, releasedAt, display, shareKey } = options;
  return {
    ...checkedCount(options),
    ...(version === undefined ? {} : { version }),
    ...(releasedAt === undefined ? {} : { releasedAt }),
    ...(display === undefined ? {} : { display }),
    ...(shareKey === undefined ? {} : { shareKey }),
  };
}

/** A request for seats. */
export interface SeatRequest extends SeatOptions {
  /** Several features are granted together or not at all, and can't wait in the queue. */
  readonly features: readonly string[];
  /** The count of each feature, in place of `count` and `countMin`. Present only if they differ. */
  readonly counts?: readonly SeatCount[];
  /** How long to wait in the queue, ms. Default: 0. */
  readonly waitMs?: number;
  /** Free text for finding this request. */
  readonly label?: string;
}

/** Options of a command that may wait in the queue. */
export interface QueueOptions extends SeatOptions, CountOptions {
  /** Seconds. */
  readonly wait?: number;
  /** An empty one is none. */
  readonly label?: string;
}

/** The request for these features. Throws a usage error if the options contradict each other. */
export function seatRequestOf(features: readonly string[], options: QueueOptions): SeatRequest {
  const { wait, label } = options;
  if (features.length > 1 && wait !== undefined)
    throw usageError('--wait cannot be used with multiple features. Omit --wait, or check them out one at a time.');
  const counts = featureCounts(features, options);
  const { count = options.count, countMin } = counts[0] ?? {};
  const areEqual = counts.every((other) => other.count === count && other.countMin === countMin);
  return {
    features,
    ...seatsAskedFor({ ...options, count, countMin }),
    ...(areEqual ? {} : { counts }),
    ...(label && { label }),
    ...(wait === undefined ? {} : { waitMs: wait * 1_000 }),
  };
}
