import { randomBytes } from 'node:crypto';
import { dayMs } from '@lic/runtime/internal/durations';
import { expectEqual, expectError } from '../runner/expectations.ts';
import type { Scenario } from '../runner/scenario.ts';
import { features } from './terms.ts';

const key = 'q0V3mJx1T8uYw5cN2rL-_A';

/** The key that a job scheduler passes in `LIC_BOOKING`. */
export const bookingScenarios: readonly Scenario[] = [
  {
    name: 'a job takes the seats of its booking, and they return to it',
    triad: 'shared',
    features: { solve: { count: 2 }, mesh: { count: 1 } },
    async play(player, { triad, feature }) {
      const wanted = [{ feature: feature('solve'), count: 2 }, { feature: feature('mesh') }];
      const ownKey = randomBytes(16).toString('base64url');
      await using scheduler = triad.colleague();
      await scheduler.book(wanted, { key: ownKey });
      const desktop = await player.open(triad);
      await expectError(desktop.checkout(feature('solve')), 'NO_SEATS', 'a product without the key');
      const job = await player.open(triad, { driver: player.startDriver({ LIC_BOOKING: ownKey }) });
      for (const seat of await job.checkoutAll(wanted)) await seat.checkin();
      await expectError(desktop.checkout(feature('solve')), 'NO_SEATS', 'a product without the key');
      await job.checkout(feature('solve'), { count: 2, waitMs: player.trace.timeoutMs });
    },
  },
  {
    name: 'a booking key is sent only in checkouts, and only if it is well-formed',
    isSlow: true,
    async play(player) {
      const driver = player.startDriver({ LIC_BOOKING: key });
      const malformed = player.startDriver({ LIC_BOOKING: `${key}=` });
      const server = await player.fake({ features });
      await player.checkout(server, 'merge', { driver: malformed });
      expectEqual('"booking" for a malformed key', (await server.untilHeard('checkout')).booking, undefined);
      const job = await player.open(server, { driver });
      await job.checkout('merge');
      expectEqual('"booking"', server.all('checkout').at(-1)?.booking, key);
      // The fake server fails the scenario if a borrow has the field.
      await job.borrow({ file: await player.file('a.borrow'), feature: 'compare', forMs: dayMs });
    },
  },
];
