// When a server loads a pulled file although that takes seats away. All functions are pure, and all times are in ms.
import { type License, type SeatTimeline, seatTimelines, timelineLosses } from '@lic/core';
import { licenseEndMs, stepAt, timelineFrom } from '@lic/core/internal';
import { hourMs } from '@lic/runtime/internal/durations';
import { withPaidStart } from '@lic/vendor/internal';

/** How long before an expiry a file is loaded at the latest. It leaves time for an election, a restart and retries. */
const expiryMarginMs = hourMs;

/** The active licenses, and those that would be active with a pulled file. */
export interface LicenseChange {
  readonly before: readonly License[];
  readonly after: readonly License[];
}

/**
 * The time from which a server confirms a file's losses automatically, or `Infinity` if only an administrator can.
 *
 * That is the time from which only days of grace would be lost. It comes too late for a product without grace days, or
 * if one feature expires while another still has seats to lose. The file is then due shortly before that expiry, because
 * it has what the customer has paid for, and a paid server must never expire.
 */
export function dueTimeMs(change: LicenseChange, nowMs: number): number {
  const expiryMs = Math.min(featureExpiryMs(change, nowMs), serverExpiryMs(change));
  return Math.min(graceOnlyMs(change, nowMs), expiryMs - expiryMarginMs);
}

/** The time from which the file takes away only unpaid time. `Infinity` if it takes no seats at all. */
function graceOnlyMs({ before, after }: LicenseChange, nowMs: number): number {
  const pulled = seatTimelines(after, nowMs);
  if (timelineLosses(seatTimelines(before, nowMs), pulled).length === 0) return Infinity;

  const paid = seatTimelines(before.map(paidPart), nowMs);
  const losesNothingFrom = (fromMs: number): boolean => {
    const restOf = (timelines: readonly SeatTimeline[]) => timelines.map((one) => timelineFrom(one, fromMs));
    return timelineLosses(restOf(paid), restOf(pulled)).length === 0;
  };
  return momentsOf([...paid, ...pulled]).find(losesNothingFrom) ?? Infinity;
}

/** The first time at which a feature has lost seats by an expiry, and has fewer left than the file would give it. */
function featureExpiryMs({ before, after }: LicenseChange, nowMs: number): number {
  const inForce = seatTimelines(before, 0);
  const pulled = seatTimelines(after, nowMs);
  const expired = new Set<string>();
  for (const atMs of momentsOf([...inForce, ...pulled])) {
    const left = seatsAt(inForce, atMs);
    for (const loss of timelineLosses(seatsAt(inForce, atMs - 1), left)) {
      // An add-on that ended long ago must not make every later increase of its feature urgent.
      if (atMs >= nowMs || loss.after === 0) expired.add(loss.feature);
    }
    if (atMs < nowMs) continue;
    const missing = timelineLosses(seatsAt(pulled, atMs), left);
    if (missing.some(({ feature }) => expired.has(feature))) return atMs;
  }
  return Infinity;
}

/** The end of all active licenses, if the file lasts longer. After a change of products, it renews no feature. */
function serverExpiryMs({ before, after }: LicenseChange): number {
  const endMs = Math.max(...before.map(licenseEndMs));
  return after.some((license) => licenseEndMs(license) > endMs) ? endMs : Infinity;
}

/** A license without its days of grace, and without the evening before a first day, which a later order may end. */
function paidPart(license: License): License {
  return { ...license, features: license.features.map((feature) => ({ ...withPaidStart(feature), graceDays: 0 })) };
}

/** The times at which any of these timelines begins or changes, in order. */
function momentsOf(timelines: readonly SeatTimeline[]): number[] {
  const moments = new Set(timelines.flatMap(({ steps }) => steps.map(({ fromMs }) => fromMs)));
  return [...moments].sort((a, b) => a - b);
}

/** Timelines that keep the seats of one moment forever, so that `timelineLosses` can compare two moments. */
function seatsAt(timelines: readonly SeatTimeline[], atMs: number): SeatTimeline[] {
  return timelines.map((timeline) => ({ ...timeline, steps: [{ ...stepAt(timeline, atMs), fromMs: 0 }] }));
}
