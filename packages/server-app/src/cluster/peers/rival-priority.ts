import * as z from 'zod';

/**
 * The facts that decide which of two triad instances continues. The leader of each instance sends them when the two
 * meet. A newer server may add fields.
 */
export const prioritySchema = z.object({
  /** The SHA-256 of the vendor's name. Triads of different vendors are not rivals, even if they have the same keys. */
  vendor: z.string().max(64),
  instance: z.string().max(64),
  /** Distinguishes the offers of one leader. */
  serial: z.int(),
  /** The rank of its leader. */
  rank: z.int(),
  /** How long it has served without interruption, by its own monotonic clocks, ms. */
  servedMs: z.int().min(0),
  /** It grants nothing because of a rival. */
  isYielding: z.boolean(),
  /** Its newest recovery: when by its license time, and how long ago by its own clocks. */
  recovery: z.object({ atMs: z.int(), agoMs: z.int() }).optional(),
  // The other fields don't decide which instance continues. None is required, because a meeting that fails leaves both
  // instances granting.
  /** The ranks of the servers that have joined it, and of its voters. */
  members: z.array(z.int()).optional(),
  voters: z.array(z.int()).optional(),
  ledgerVersion: z.int().optional(),
  /** The ranks of the servers that its leader can't reach over the network. */
  cutFrom: z.array(z.int()).optional(),
  /** If it yields: the longest time for which a feature stays closed once its rival is gone, ms. */
  quietMs: z.int().min(0).optional(),
  /** How long its clients may hold seats. See `offeredLeases`. */
  leases: z.object({ hash: z.string(), longestHoldMs: z.int().min(0), extensionMs: z.int().min(0) }).optional(),
  /** It is about to lose its quorum, or may be, so no server may join it. See `Departures`. */
  isDissolving: z.boolean().optional(),
});

export type RivalPriority = z.infer<typeof prioritySchema>;

/**
 * An instance's priority, or why it has none: the instance can't take part now (`none`), or its server has not proved its
 * key (`unknown`).
 */
export const offerSchema = z.union([prioritySchema, z.enum(['none', 'unknown'])]);

export type Offer = z.infer<typeof offerSchema>;

/** Whether the offer comes from a leader whose release is too old for a link. Supported ones name their ledger version. */
export function isOfTooOldRelease(offer: Offer): boolean {
  return typeof offer !== 'string' && offer.ledgerVersion === undefined;
}

/** Bounds of {@link prevails}, ms. */
export const priorityLimits = {
  /** Instances whose times of service differ by no more than this have served equally long. */
  sameMs: 1_000,
  /**
   * Stale servers lose to a recovery unless they have served this much longer. After a power cut, machines start in any
   * order.
   */
  headStartMs: 10 * 60_000,
} as const;

/**
 * Whether instance `one` continues and `other` yields (guarantee M9 One instance grants). For two
 * instances, exactly one order of the arguments is true. Both sides evaluate the same two priorities and read no clock,
 * so they agree whatever their clocks and the network do.
 */
export function prevails(one: RivalPriority, other: RivalPriority): boolean {
  if (one.isYielding !== other.isYielding) return other.isYielding;
  const newer = (one.recovery?.atMs ?? 0) - (other.recovery?.atMs ?? 0);
  const byName = one.instance < other.instance;
  // Only facts that never change count here, so that the same instance wins each meeting.
  if (one.isYielding) return newer === 0 ? byName : newer > 0;
  if (newer > 0 && isStale(other, one)) return true;
  if (newer < 0 && isStale(one, other)) return false;
  if (Math.abs(one.servedMs - other.servedMs) > priorityLimits.sameMs) return one.servedMs > other.servedMs;
  return one.rank === other.rank ? byName : one.rank < other.rank;
}

/** Whether `earlier` was out of service when `recovered` took its place, and has not served much longer since. */
function isStale(earlier: RivalPriority, recovered: RivalPriority): boolean {
  const wasDown = earlier.servedMs < (recovered.recovery?.agoMs ?? 0);
  return wasDown && earlier.servedMs - recovered.servedMs < priorityLimits.headStartMs;
}
