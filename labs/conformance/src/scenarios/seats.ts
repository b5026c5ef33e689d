import { expectEqual, expectError, expectFields } from '../runner/expectations.ts';
import type { TriadScenario } from '../runner/scenario.ts';
import { shortLeaseSeconds } from './terms.ts';

/** What products do every day, on real servers. */
export const seatScenarios: readonly TriadScenario[] = [
  {
    name: 'a checkout takes a seat with the terms of the license, and a checkin frees it',
    triad: 'shared',
    features: { solve: { count: 1, vendorData: 'größe=XL "quoted" \\ 😀', expiresAt: '2098-12-31' } },
    async play(player, { triad, feature }) {
      const solve = feature('solve');
      const [ann, bob] = [await player.open(triad, { user: 'Änn "😀"' }), await player.open(triad, { user: 'bob' })];
      const seat = await ann.checkout(solve, { version: '11.5' });
      const license = { licensee: 'Test', licenseId: triad.licenseId, vendorData: 'größe=XL "quoted" \\ 😀' };
      const terms = { feature: solve, version: '12.0', count: 1, expiresAtMs: Date.parse('2099-01-01') };
      expectFields('the seat', seat.facts, { ...terms, ...license });
      await expectError(bob.checkout(solve), 'NO_SEATS');
      await seat.expectKept();
      await seat.checkin();
      await bob.checkout(solve, { waitMs: player.trace.timeoutMs });
      await bob.close();
      await triad.untilTaken(solve, 0);
    },
  },
  {
    name: 'a denial has its code, and leaves the other seats alone',
    triad: 'shared',
    features: { solve: { count: 2, supportedUntil: '2025-12-31' } },
    async play(player, { triad, feature }) {
      const [solve, product] = [feature('solve'), await player.open(triad)];
      await expectError(product.checkout('unlicensed'), 'UNKNOWN_FEATURE');
      const seat = await product.checkout(solve, { releasedAt: '2025-12-31' });
      await expectError(product.checkout(solve, { releasedAt: '2026-01-01' }), 'RELEASE_NOT_COVERED');
      await expectError(product.checkout(solve, { releasedAt: '2025-01-01', version: '13' }), 'VERSION_NOT_LICENSED');
      await seat.expectKept();
    },
  },
  {
    name: 'an expired feature is denied',
    triad: 'shared',
    features: { old: { count: 1, expiresAt: '2020-12-31' } },
    async play(player, { triad, feature }) {
      await expectError(player.checkout(triad, feature('old')), 'EXPIRED');
    },
  },
  {
    name: 'a count range takes as many seats as are free',
    triad: 'shared',
    features: { solve: { count: 8 } },
    async play(player, { triad, feature }) {
      const [solve, product] = [feature('solve'), await player.open(triad)];
      expectFields('the seat', (await product.checkout(solve, { count: 5 })).facts, { count: 5 });
      await expectError(product.checkout(solve, { count: 8, countMin: 4 }), 'NO_SEATS');
      expectFields('the seat', (await product.checkout(solve, { count: 8, countMin: 2 })).facts, { count: 3 });
    },
  },
  {
    name: 'several features are granted together or not at all',
    triad: 'shared',
    features: { solve: { count: 4 }, mesh: { count: 1 } },
    async play(player, { triad, feature }) {
      const [solve, mesh, product] = [feature('solve'), feature('mesh'), await player.open(triad)];
      const wanted = [{ feature: solve, count: 2 }, { feature: mesh }];
      const seats = await product.checkoutAll(wanted);
      const granted = seats.map(({ facts }) => `${facts.count} ${facts.feature}`);
      expectEqual('the seats', granted, [`2 ${solve}`, `1 ${mesh}`]);
      await expectError(product.checkoutAll(wanted), 'NO_SEATS');
      await seats[1]?.checkin();
      await seats[0]?.expectKept();
      await triad.untilTaken(mesh, 0);
      expectFields('the rest', (await product.checkout(solve, { count: 4, countMin: 1 })).facts, { count: 2 });
    },
  },
  {
    name: 'shared and named seats count once, and an overdraft adds seats',
    triad: 'shared',
    features: {
      shared: { count: 1, sharedBy: ['user', 'host'] },
      named: { count: 1, named: { changesMax: 1, per: 'day' } },
      overdrawn: { count: 1, overdraft: 2 },
    },
    async play(player, { triad, feature }) {
      const product = await player.open(triad);
      for (const name of ['shared', 'named', 'overdrawn'])
        await Promise.all([1, 2, 3].map(() => product.checkout(feature(name))));
      await triad.untilTaken(feature('shared'), 1);
    },
  },
  {
    name: 'many threads share one client',
    triad: 'shared',
    features: { solve: { count: 12 } },
    async play(player, { triad, feature }) {
      const product = await player.open(triad);
      const seats = await Promise.all(Array.from({ length: 12 }, () => product.checkout(feature('solve'))));
      await triad.untilTaken(feature('solve'), 12);
      await Promise.all(seats.map((seat) => seat.checkin()));
      await triad.untilTaken(feature('solve'), 0);
    },
  },
  {
    name: 'the queue serves in order, and a cancelled checkout leaves it',
    triad: 'shared',
    features: { solve: { count: 3 }, mesh: { count: 1 } },
    async play(player, { triad, feature }) {
      const solve = feature('solve');
      const held = await (await player.open(triad)).checkout(solve, { count: 3 });
      const [bob, cem] = [await player.open(triad, { user: 'bob' }), await player.open(triad, { user: 'cem' })];
      const first = bob.queue(solve);
      await first.untilPosition(1);
      const second = cem.queue(solve, { count: 8, countMin: 2 });
      await second.untilPosition(2);
      // A checkout that waits does not hold up the others of its client.
      await cem.checkout(feature('mesh'));
      await first.cancel();
      await expectError(first.seat(), 'CANCELLED');
      await triad.untilQueued(solve, 1);
      await held.checkin();
      const seat = await second.seat();
      expectFields('the seat from the queue', seat.facts, { count: 3 });
      await seat.untilHolds(true);
    },
  },
  {
    name: 'a wait in the queue ends at its time',
    triad: 'shared',
    features: { solve: { count: 1 } },
    async play(player, { triad, feature }) {
      const product = await player.open(triad);
      await product.checkout(feature('solve'));
      await expectError(product.checkout(feature('solve'), { waitMs: 1_500 }), 'WAIT_OVER');
      await triad.untilQueued(feature('solve'), 0);
    },
  },
  {
    name: 'a revoked seat ends, and goes to the next in the queue',
    triad: 'shared',
    // The lease is longer than any wait, so only the client's acknowledgement can free the seat.
    features: { solve: { count: 1, leaseSeconds: 3_600 } },
    async play(player, { triad, feature }) {
      const seat = await player.checkout(triad, feature('solve'));
      const next = (await player.open(triad, { user: 'bob' })).queue(feature('solve'));
      await next.untilPosition(1);
      await triad.revoke(feature('solve'));
      await seat.expectEnd('revoked');
      await seat.checkin();
      await next.seat();
    },
  },
  {
    name: 'an idle seat ends, unless its product never reports activity',
    triad: 'shared',
    features: { solve: { count: 2, leaseSeconds: shortLeaseSeconds, policy: { idle: '1s' } } },
    async play(player, { triad, feature }) {
      const product = await player.open(triad);
      const [batch, editor] = [await product.checkout(feature('solve')), await product.checkout(feature('solve'))];
      await editor.active();
      await editor.expectEnd('idle');
      await editor.checkin();
      await triad.untilTaken(feature('solve'), 1);
      await batch.untilHolds(true);
    },
  },
  {
    name: 'metered units are consumed until none is left',
    triad: 'shared',
    features: { render: { count: 10, metered: 'once' } },
    async play(player, { triad, feature }) {
      const [render, product] = [feature('render'), await player.open(triad)];
      expectFields('the units', await product.consume(render), { count: 1, left: 9 });
      expectFields('the units', await product.consume(render, { count: 5 }), { count: 5, left: 4 });
      expectFields('the units', await product.consume(render, { count: 9, countMin: 2 }), { count: 4, left: 0 });
      await expectError(product.consume(render), 'USED_UP');
    },
  },
];
