import { ModelNames } from './model-names.ts';
import type { Ask } from './model-policy.ts';
import type { Held } from './model-records.ts';
import { activeParts, isMetered, isNamed, type ModelSource } from './model-terms.ts';

/** The model's bookings: grants whose `count` falls when checkouts draw seats, and rises when they return them. */
export class ModelBookings extends ModelNames {
  /** The active bookings under a key, oldest first. */
  #under(key: string | undefined): readonly Held[] {
    return this.held.filter((one) => one.booked !== undefined && one.booking === key && one.ending === null);
  }

  /** The bookings that can serve a request, each with its source and the count that the request would get. */
  protected draws(ask: Ask) {
    return this.#under(ask.booking).flatMap((drawsFrom) => {
      const pool = this.usable(ask).find((one) => one.key === drawsFrom.pool && !isNamed(one));
      const counts = Array.from({ length: ask.count - (ask.countMin ?? ask.count) + 1 }, (_, less) => ask.count - less);
      const count = pool && counts.find((one) => this.needed(pool, { ...ask, count: one }) <= drawsFrom.count);
      return pool === undefined || count === undefined ? [] : [{ pool, count, drawsFrom }];
    });
  }

  /** The first draw that the policy allows. The drawn seats count for the checkout, and not for the booking. */
  protected allowedDraw(ask: Ask, pools = this.usable(ask)) {
    if (this.barredBy(ask) !== null) return undefined;
    return this.draws(ask).find(({ pool, count, drawsFrom }) => {
      if (!pools.some(({ key }) => key === pool.key)) return false;
      const seats = this.needed(pool, { ...ask, count });
      drawsFrom.count -= seats;
      const line = this.exceeded(pool, { ...ask, count, isDraw: true });
      drawsFrom.count += seats;
      return line === undefined;
    });
  }

  /** The equal booking that the same identity holds in another session. */
  protected replaced(ask: Ask) {
    const identity = ({ session, named }: Pick<Ask, 'session' | 'named'>) =>
      JSON.stringify(this.attributesOf({ session, named }));
    const replaces = this.#under(ask.booking).find(
      ({ session, named, as, pool, booked, price }) =>
        session !== ask.session &&
        identity({ session, named }) === identity(ask) &&
        (as ?? pool).split(' ')[0] === ask.feature &&
        booked === ask.count * price,
    );
    if (replaces === undefined) return undefined;
    const pool: ModelSource = { ...this.pool(replaces.pool)!, as: replaces.as, price: replaces.price };
    return { pool, count: ask.count, replaces };
  }

  /** Seats that became free go back to the bookings under the key, as far as the license and the policy allow. */
  protected refill(key: string | undefined, poolKey: string, seats: number): void {
    const pool = this.pool(poolKey);
    if (pool === undefined || isNamed(pool)) return;
    let left = Math.min(seats, this.#room(poolKey) ?? 0);
    for (const booking of this.#under(key).filter((one) => one.pool === poolKey)) {
      const allowed = (feature: string, price: number) =>
        this.lets({ ...booking, feature }).map((rule) => rule.left * price);
      const asIt = booking.as === null ? [] : allowed(booking.as.split(' ')[0]!, booking.price);
      const returned = Math.max(0, Math.min(left, booking.booked! - booking.count, ...allowed(pool.name, 1), ...asIt));
      booking.count += returned;
      left -= returned;
    }
  }

  /** While a pool has more seats in use than are licensed, its newest bookings lose their unused seats. */
  protected trim(): void {
    for (const booking of this.held.filter(({ booked }) => booked !== undefined).reverse())
      if (!this.isSpared(this.pool(booking.pool)))
        booking.count = Math.max(0, booking.count + Math.min(0, this.#room(booking.pool) ?? 0));
  }

  /** Undefined if the pool is not active. */
  #room(key: string): number | undefined {
    const pool = this.pool(key);
    const parts = pool === undefined ? [] : activeParts(pool, this.timeMs);
    if (pool === undefined || parts.length === 0) return undefined;
    return (isMetered(pool) ? 0 : this.capacity(pool, parts)) - this.inUse(key);
  }
}
