import type { FirstApplied } from './log-checks.ts';
import { SeatCount } from './seat-count.ts';
import { seatPools } from './seat-pools.ts';
import type { Fail } from './violation.ts';

/**
 * After each entry that moves booked seats: each seat of a pool is in exactly one grant, no booking has more than was
 * booked, and a pool that is above its licensed count has no booked seats to draw (I2).
 */
export function checkBookings({ index, result, ledger }: FirstApplied, fail: Fail): void {
  const isAboutBookings = result.events.some(
    (event) =>
      event.kind === 'licenseInstalled' || ('grant' in event && (event.grant.booked ?? event.grant.fromBooking)),
  );
  if (!isAboutBookings) return;
  const taken = new SeatCount();
  for (const grant of ledger.grants()) {
    const { feature, version, count } = grant.takes ?? grant;
    taken.add(`${feature} ${version}`, { count, share: grant.share });
    if (count < 0 || count > (grant.booked?.seats ?? count))
      fail('I2', `the booking ${grant.id} has ${count} of ${grant.booked?.seats} seats at entry ${index}`);
  }
  for (const { feature, version, count, overdraft = 0, inUse, booked = 0 } of seatPools(ledger)) {
    const held = taken.seats().get(`${feature} ${version}`) ?? 0;
    if (held !== inUse) fail('I2', `grants have ${held} seats of ${feature} at entry ${index}, its pool ${inUse}`);
    // The grants of a pool without seats are ending.
    if (count !== 'uncounted' && count > 0 && booked > 0 && inUse > count + overdraft)
      fail('I2', `${booked} seats of ${feature} are booked at entry ${index}, beyond the license`);
  }
}
