import type { LicenseFeature } from '@lic/core';
import type { WireGrant } from '@lic/protocol/internal';
import { expectError, expectFields, expectThat } from '../runner/expectations.ts';
import type { FakeScenario } from '../runner/scenario.ts';
import { compare, evaluation, features, merge } from './terms.ts';

const wrongGrants = [
  ['another feature', { feature: 'merge' }, {}, 'REQUEST'],
  ['a lower version', {}, { version: '13.0' }, 'REQUEST'],
  ['a higher count', { count: 2 }, {}, 'REQUEST'],
  ['a version that is not licensed', { version: '13.0' }, {}, 'VERSION'],
  ['more seats than are licensed', {}, { count: 500 }, 'COUNT'],
] as const;

const ways = [
  ['in its answer', undefined],
  ['from the queue', 'queue'],
  ['in the answer to a resume', 'resume'],
] as const;

const checkedGrants = ways.map(
  ([way, via]): FakeScenario => ({
    name: `a grant ${way} must match the request and the license`,
    isSlow: via !== undefined,
    async play(player) {
      const check = async ([what, lie, request, reason]: (typeof wrongGrants)[number]): Promise<void> => {
        const server = await player.fake({ features, lie, via });
        const checkout = (await player.open(server)).checkout('compare', { waitMs: 600_000, ...request });
        await expectError(checkout, `NOT_COVERED/${reason}`, what);
        const isGivenBack = () => server.all('checkin').length + server.all('goodbye').length > 0;
        await player.trace.until('the checkin of the refused grant', isGivenBack);
      };
      for (const wrong of wrongGrants) await check(wrong);
      const tokens = [{ name: 'compare', version: '12.0', tokens: 4 }];
      const credits = { name: 'credits', version: '1', count: 4, tokens, vendorData: 'basic', expiresAt: '2098-12-31' };
      const takes = { feature: 'credits', version: '1', count: 1 };
      const lie = { vendorData: 'gold', expiresAtMs: Date.parse('2200-01-01'), takes, share: 'g1' };
      const product = await player.open(await player.fake({ features: [credits], lie, via }));
      const { facts } = await product.checkout('compare', { waitMs: 600_000 });
      expectFields('the seat', facts, { vendorData: 'basic', expiresAtMs: Date.parse('2099-01-01') });
      await expectError(product.checkout('compare', { waitMs: 600_000 }), 'NOT_COVERED/COUNT', 'tokens that are taken');
    },
  }),
);

const yesterday = new Date(Date.now() - 86_400_000).toISOString().slice(0, 10);
const lastWeek = new Date(Date.now() - 7 * 86_400_000).toISOString().slice(0, 10);
const solve = { name: 'solve', version: '12.0' };

/** Terms for `solve`, and the most seats that they give one client. */
const allowances: readonly (readonly [string, LicenseFeature, number])[] = [
  ['an overdraft', { ...solve, count: 2, overdraft: 1 }, 3],
  ['a package', { name: 'bundle', version: '1', count: 2, package: [{ ...solve, seats: 3 }] }, 6],
  ['a suite', { name: 'office', version: '1', count: 2, suite: [solve] }, 2],
  ['tokens', { name: 'credits', version: '1', count: 10, tokens: [{ ...solve, tokens: 3 }] }, 3],
  ['a grace period', { ...solve, count: 2, expiresAt: lastWeek, graceDays: 30 }, 2],
  ['a clock that may be a day ahead', { ...solve, count: 2, expiresAt: yesterday }, 2],
];

/** What a server with the identity key of a real license may try to grant. */
export const grantScenarios: readonly FakeScenario[] = [
  ...checkedGrants,
  {
    name: 'the key of an expired license grants nothing',
    async play(player) {
      const product = await player.open(await player.fake({ features: evaluation }));
      await expectError(product.checkout('enterprise', { count: 500 }), 'NOT_COVERED/FEATURE');
      await expectError(product.checkout('compare'), 'NOT_COVERED/EXPIRED');
    },
  },
  {
    name: 'a release after the end of maintenance is not covered',
    async play(player) {
      const product = await player.open(await player.fake({ features: [{ ...merge, supportedUntil: '2025-12-31' }] }));
      await expectError(product.checkout('merge', { releasedAt: '2026-01-01' }), 'NOT_COVERED/RELEASE');
      await product.checkout('merge', { releasedAt: '2025-12-31' });
    },
  },
  {
    name: 'one client gets no more than the count, however often it asks',
    async play(player) {
      const product = await player.open(await player.fake({ features }));
      const [seat] = [await product.checkout('merge', { count: 2 }), await product.checkout('merge', { count: 3 })];
      await expectError(product.checkout('merge'), 'NOT_COVERED/COUNT');
      await seat.checkin();
      await product.checkout('merge', { count: 2 });
    },
  },
  {
    name: 'a second seat under the id of a held one is not accepted',
    async play(player) {
      const grants: WireGrant[] = [];
      const server = await player.fake({ features, grants, lie: { id: 'g1' } });
      const product = await player.open(server);
      const seat = await product.checkout('compare');
      const stopLying = async (): Promise<void> => {
        await server.untilHeard('checkout', 2);
        await seat.expectKept();
        // A client may take the answer for a repeat and keep waiting. Its next attempt gets a grant with a new id.
        grants.splice(1);
        server.options = { features, grants };
        for (const socket of server.sockets) socket.end();
      };
      const refused = expectError(product.checkout('compare'), ['NOT_COVERED/REQUEST', 'NOT_COVERED/COUNT']);
      await Promise.all([refused, stopLying()]);
    },
  },
  {
    name: 'overdrafts, packages, suites, tokens and grace periods cover their seats and no more',
    isSlow: true,
    async play(player) {
      for (const [what, feature, count] of allowances) {
        const product = await player.open(await player.fake({ features: [feature] }));
        await expectError(product.checkout('solve', { count: count + 1 }), 'NOT_COVERED/COUNT', what);
        await product.checkout('solve', { count });
      }
    },
  },
  {
    name: 'one wrong grant among several refuses all',
    async play(player) {
      for (const [what, second, lie, reason] of [
        ['an unlicensed feature', 'enterprise', {}, 'FEATURE'],
        ['one id for both', 'compare', { id: 'g1' }, 'REQUEST'],
        ['one feature twice', 'compare', { feature: 'merge' }, 'REQUEST'],
      ] as const) {
        const product = await player.open(await player.fake({ features, lie }));
        await expectError(
          product.checkoutAll([{ feature: 'merge' }, { feature: second }]),
          `NOT_COVERED/${reason}`,
          what,
        );
      }
    },
  },
  {
    name: 'no more units are consumed than are licensed',
    async play(player) {
      const metered = [{ name: 'scan', version: '12.0', count: 10, metered: 'once' } as const];
      const server = await player.fake({ features: metered });
      const product = await player.open(server);
      await expectError(product.consume('render'), 'NOT_COVERED/FEATURE');
      await product.consume('scan', { count: 10 });
      await expectError(product.consume('scan'), 'NOT_COVERED/COUNT');
      const consumption = server.all('consume').at(-1)?.consumption;
      const isRefunded = () => server.all('return').some(({ borrow }) => borrow === consumption);
      await player.trace.until('the refund of the refused units', isRefunded);
      const other = await player.open(await player.fake({ features: metered, lie: { feature: 'scan' } }));
      await expectError(other.consume('render'), 'NOT_COVERED/REQUEST');
    },
  },
  {
    name: 'nothing is granted under a license that the server names and does not show',
    isSlow: true,
    async play(player) {
      const server = await player.fake({ features, adds: { licenseHash: 'f'.repeat(64) } });
      const checkout = player.checkout(server, 'compare', { controlWaitMs: 1_500 });
      await expectError(checkout, ['NO_SERVER', 'NO_QUORUM', 'TIMEOUT', 'SERVER_NOT_TRUSTED']);
    },
  },
  {
    name: 'nothing is granted by an answer that names no license',
    isSlow: true,
    async play(player) {
      const server = await player.fake({ features, adds: { licenseHash: undefined } });
      const checkout = player.checkout(server, 'compare', { controlWaitMs: 1_500 });
      await expectError(checkout, ['NO_SERVER', 'NO_QUORUM', 'TIMEOUT']);
    },
  },
  {
    name: "another triad's server keeps a seat alive only as far as its own license covers it",
    async play(player) {
      const grants: WireGrant[] = [];
      const company = await player.fake({ features: [{ ...compare, count: 50 }, merge], grants });
      const own = await player.fake({ features: [compare], grants, id: 'EVAL-2' });
      const release = own.holdBack();
      const product = await player.open({ vendorKeys: company.vendorKeys, addresses: [company.address, own.address] });
      const seats = [await product.checkout('compare'), await product.checkout('compare')];
      const unlicensed = await product.checkout('merge');
      company.goDown();
      release();
      await unlicensed.expectEnd('removed');
      await player.trace.until('the end of one of the two seats', () => seats.some((seat) => seat.hasEnded));
      const held = await Promise.all(seats.map((seat) => seat.holds()));
      expectThat(held.includes(true), 'The one seat that the license covers has ended too.');
    },
  },
  {
    name: 'a seat ends if a resume lists other seats under its id',
    async play(player) {
      const grants: WireGrant[] = [];
      const server = await player.fake({ features, grants });
      const seat = await (await player.open(server)).checkout('merge', { count: 5 });
      grants.splice(0, Infinity, ...grants.map((grant) => ({ ...grant, count: 1 })));
      server.cut();
      await seat.expectEnd('reclaimed');
    },
  },
];
