import { dayMs } from '@lic/runtime/internal/durations';
import { sleep } from '@lic/support/waiting';
import { expectEqual, expectThat, Refusal } from '../runner/expectations.ts';
import type { Player } from '../runner/player.ts';
import type { Seat } from '../runner/product.ts';
import type { Scenario } from '../runner/scenario.ts';
import { compare, features, shortLeaseSeconds } from './terms.ts';

const leaseMs = 2_000;
/** For clocks that count whole milliseconds, or tick coarsely. */
const toleranceMs = 50;
const tenYearsMs = 3_650 * dayMs;

/**
 * Takes a seat whose license is covered for a moment longer. A slow client gets a longer moment. With `isRenewed` the
 * server has a renewal from the checkout on.
 */
async function seatNearExpiry(
  player: Player,
  isRenewed: boolean,
  leftMs = 2_000,
): Promise<{ seat: Seat; endMs: number }> {
  const endMs = Date.now() + leftMs;
  const expiring = { ...compare, expiresAt: new Date(endMs - 2 * dayMs).toISOString() };
  const lies = { lie: { leaseMs: tenYearsMs }, adds: { leaseExtensionMs: tenYearsMs } };
  const server = await player.fake({ features: [expiring], ...lies });
  const renewal = await server.sign({ id: 'EVAL-2', features });
  server.answers = ({ t }) => {
    if (isRenewed && t === 'checkout') server.license = renewal;
    return true;
  };
  try {
    return { endMs, seat: await player.checkout(server, 'compare') };
  } catch (error) {
    // The license may also expire between the client's check of the grant and the return of the checkout.
    const hasExpired = error instanceof Refusal && /^(NOT_COVERED\/EXPIRED|GRANT_ENDED)/.test(error.code);
    const isLate = hasExpired && Date.now() >= endMs;
    if (!isLate || leftMs > player.trace.timeoutMs) throw error;
    return seatNearExpiry(player, isRenewed, 3 * leftMs);
  }
}

/** How long a seat is held. Only their lower bounds depend on time, so a slow machine fails none of them. */
export const leaseScenarios: readonly Scenario[] = [
  {
    name: 'heartbeats keep a seat, which is lost a lease after the last answered one, and resumed',
    isSlow: true,
    async play(player) {
      const server = await player.fake({ features, lie: { leaseMs } });
      const seat = await player.checkout(server, 'compare');
      await server.untilHeard('heartbeat', 5);
      await seat.untilHolds(true);
      const release = server.holdBack();
      await sleep(leaseMs + toleranceMs);
      expectEqual('"holds" a lease after the last answer', await seat.holds(), false);
      await seat.untilLost();
      release();
      await seat.untilHolds(true);
      await seat.untilResumed();
    },
  },
  {
    name: 'a lease counts from the request, not from its late answer',
    isSlow: true,
    async play(player) {
      const server = await player.fake({ features, lie: { leaseMs } });
      const seat = await player.checkout(server, 'compare');
      let isFirst = true;
      const answered = new Promise((resolve) => {
        server.answers = async () => {
          if (!isFirst) return false;
          isFirst = false;
          await sleep(leaseMs * 0.6);
          resolve(undefined);
          return true;
        };
      });
      await player.trace.until('a heartbeat', () => !isFirst);
      await Promise.all([answered, sleep(leaseMs + toleranceMs)]);
      expectEqual('"holds" a lease after the last answered heartbeat was sent', await seat.holds(), false);
      server.answers = () => true;
      server.cut();
    },
  },
  {
    name: 'a seat ends two days after the expiry of its license, despite a lease of ten years',
    isSlow: true,
    async play(player) {
      const { seat, endMs } = await seatNearExpiry(player, false);
      await sleep(endMs + toleranceMs - Date.now());
      expectEqual('"holds" two days after the expiry', await seat.holds(), false);
      await seat.expectEnd('expired');
    },
  },
  {
    name: 'a seat outlasts its license if that was renewed meanwhile',
    isSlow: true,
    async play(player) {
      const { seat, endMs } = await seatNearExpiry(player, true);
      await sleep(endMs + toleranceMs - Date.now());
      await seat.untilHolds(true);
    },
  },
  {
    name: 'heartbeats report the time since the last activity',
    isSlow: true,
    async play(player) {
      const server = await player.fake({ features, lie: { leaseMs } });
      const seat = await player.checkout(server, 'compare');
      expectEqual('the idle grants before any activity', (await server.untilHeard('heartbeat')).idle ?? [], []);
      const firstActiveMs = performance.now();
      await seat.active();
      const idleMs = () => server.all('heartbeat').at(-1)?.idle?.[0]?.ms ?? 0;
      await player.trace.until('a heartbeat that reports an idle second', () => idleMs() >= 1_000);
      const activeMs = performance.now();
      await seat.active();
      // Any number of heartbeats from before the activity may still arrive. None of them reports more than this.
      const earlierMsMax = performance.now() - firstActiveMs + toleranceMs;
      const isReset = () => idleMs() <= performance.now() - activeMs + toleranceMs;
      await player.trace.until('a heartbeat after the activity', () => isReset() || idleMs() > earlierMsMax);
      expectThat(isReset(), `A heartbeat reports ${idleMs()} ms of idle time, although the product was active since.`);
    },
  },
  {
    name: 'a lease runs out behind a broken network before the servers give the seat away',
    triad: 'shared',
    features: { solve: { count: 1, leaseSeconds: shortLeaseSeconds } },
    async play(player, { triad, feature }) {
      const gates = await Promise.all(triad.addresses.map((address) => player.gate(address)));
      const target = triad.behind(gates);
      const seat = await player.checkout(target, feature('solve'));
      const setBlocked = (isBlocked: boolean): void => {
        for (const gate of gates) Object.assign(gate, { isBlocked }).cut();
      };
      setBlocked(true);
      await triad.untilTaken(feature('solve'), 0);
      expectEqual('"holds" while the seat is free', await seat.holds(), false);
      await seat.untilLost();
      setBlocked(false);
      await seat.expectEnd('reclaimed', 'sessionEnded');
    },
  },
];
