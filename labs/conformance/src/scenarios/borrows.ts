import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { dayMs } from '@lic/runtime/internal/durations';
import { expectError, expectFields, expectThat } from '../runner/expectations.ts';
import type { Player } from '../runner/player.ts';
import type { Scenario, Site } from '../runner/scenario.ts';
import type { Servers } from '../servers/servers.ts';
import { strangersKey } from '../servers/vendor-keys.ts';
import { borrowFile, compare, evaluation, features } from './terms.ts';

const lent = { longestSeconds: 7 * 86_400, countMax: 2 };

/** Borrows, uses the borrow without a client, and returns it. The site has the feature `lent`. */
async function borrowAndReturn(player: Player, { triad, feature }: Site<Servers>): Promise<void> {
  const borrow = { file: await player.file('a.borrow'), feature: feature('lent') };
  const online = await player.open(triad);
  await online.borrow({ ...borrow, count: 2, forMs: dayMs });
  await expectError(online.borrow({ ...borrow, forMs: dayMs }), 'BORROW_EXISTS');
  await online.close();
  const seat = await player.openBorrow(triad, borrow);
  expectFields('the borrow', seat.facts, { feature: borrow.feature, count: 2, licensee: 'Test', vendorData: 'gold' });
  await seat.expectKept();
  await seat.checkin();
  await triad.untilTaken(borrow.feature, 2);
  await (await player.open(triad)).returnBorrow(borrow.file);
  await triad.untilTaken(borrow.feature, 0);
  await expectError(player.openBorrow(triad, borrow), 'BORROW_UNKNOWN');
}

/** The terms of the feature that {@link borrowAndReturn} needs. */
export const lentTerms = { count: 3, vendorData: 'gold', borrow: lent };

/** Borrowed seats, from real servers and forged. */
export const borrowScenarios: readonly Scenario[] = [
  {
    name: 'a borrow works offline until it is returned',
    triad: 'shared',
    features: { lent: lentTerms },
    play: borrowAndReturn,
  },
  {
    name: 'a borrow that the license does not let return stays usable',
    triad: 'shared',
    features: { kept: { count: 2, borrow: { ...lent, returnsMax: 0 } } },
    async play(player, { triad, feature }) {
      const borrow = { file: await player.file('a.borrow'), feature: feature('kept') };
      const product = await player.open(triad);
      await product.borrow({ ...borrow, forMs: dayMs });
      await expectError(product.returnBorrow(borrow.file), 'BORROW_NOT_RETURNABLE');
      await triad.untilTaken(borrow.feature, 1);
      await (await player.openBorrow(triad, borrow)).expectKept();
    },
  },
  {
    name: 'a borrow is valid only on its host, unchanged, and until its end',
    async play(player) {
      const server = await player.fake({ features });
      const open = async (changes: Parameters<typeof borrowFile>[2], host = 'desk') =>
        player.openBorrow(server, { file: await borrowFile(player, server, changes), feature: 'compare', host });
      await (await open({}, 'DESK.example.com')).expectKept();
      await expectError(open({}, 'laptop'), 'BORROW_OTHER_HOST');
      await expectError(open({ edit: (token) => token.replace('"desk"', '"laptop"') }, 'laptop'), 'BORROW_SIGNATURE');
      await expectError(open({ edit: (token) => token.slice(0, -9) }), 'BORROW_INVALID');
      await expectError(open({ sinceMs: Date.now() - 2 * dayMs, untilMs: Date.now() - dayMs }), 'BORROW_OVER');
      await expectError(open({ markMs: Date.now() + 2 * dayMs }), 'BORROW_OVER', 'a clock that was set back');
      const other = await player.fake({ features });
      await expectError(open({ licenses: [other.license] }), 'BORROW_SIGNATURE', 'a license for another server');
      const selfSigned = await server.sign({ features, privateKeyPem: strangersKey.privateKeyPem });
      await expectError(open({ licenses: [selfSigned] }), ['LICENSE_SIGNATURE', 'BORROW_SIGNATURE']);
      const file = await player.file('a.borrow');
      await expectError(player.openBorrow(server, { file, feature: 'compare' }), 'BORROW_UNKNOWN');
      await writeFile(file, '{"token":');
      await expectError(player.openBorrow(server, { file, feature: 'compare' }), 'BORROW_INVALID');
    },
  },
  {
    name: 'an open borrow ends at its time, and its file remembers that',
    isSlow: true,
    async play(player) {
      const server = await player.fake({ features });
      // The mark is a day ahead, so the borrow has two seconds left however late it is opened.
      const markMs = Date.now() + dayMs;
      const file = await borrowFile(player, server, { markMs, untilMs: markMs + 2_000 });
      const seat = await player.openBorrow(server, { file, feature: 'compare' });
      await seat.untilHolds(false);
      await seat.checkin();
      await expectError(player.openBorrow(server, { file, feature: 'compare' }), 'BORROW_OVER');
    },
  },
  {
    name: 'a wrong clock or a damaged file costs no seat',
    async play(player) {
      const server = await player.fake({ features, clockBehindMs: 3 * 3_600_000 });
      const product = await player.open(server);
      const borrow = { file: await player.file('a.borrow'), feature: 'compare' };
      const advice =
        'If the clock is right, retry in ten minutes: the servers may have just restarted after a long outage.';
      const { message } = await expectError(product.borrow({ ...borrow, forMs: dayMs }), 'CLOCK_AHEAD');
      expectThat(message.includes(advice), `The advice does not say that the clock may be right: ${message}`);
      await product.borrow({ ...borrow, forMs: 2 * dayMs });
      await writeFile(borrow.file, (await readFile(borrow.file, 'utf8')).slice(0, 200));
      await expectError(product.borrow({ ...borrow, forMs: 2 * dayMs }), 'BORROW_INVALID');
      const ids = new Set(server.heard.flatMap((message) => (message.t === 'borrow' ? [message.borrow] : [])));
      expectThat(ids.size === 1, 'A borrow that was refused has reached the server.');
    },
  },
  {
    name: "a time is recorded only up to 30 days past a borrow's end",
    async play(player) {
      const server = await player.fake({ features });
      for (const days of [29, 31]) {
        const untilMs = Date.now() - days * dayMs;
        const file = await borrowFile(player, server, { sinceMs: untilMs - dayMs, markMs: untilMs - dayMs, untilMs });
        await expectError(player.openBorrow(server, { file, feature: 'compare' }), 'BORROW_OVER');
        const { markMs } = JSON.parse(await readFile(file, 'utf8')) as { readonly markMs: number };
        expectFields(`the file, ${days} days after its end`, { isOver: markMs >= untilMs }, { isOver: days < 30 });
      }
    },
  },
  {
    name: 'a forged borrow gets nothing beyond the license',
    async play(player) {
      const maintained = { ...compare, supportedUntil: '2025-12-31' };
      const [old, server] = [
        await player.fake({ features: evaluation }),
        await player.fake({ features: [maintained] }),
      ];
      const open = async (signer: typeof server, changes: Record<string, unknown>, releasedAt = '2025-01-01') =>
        player.openBorrow(signer, { file: await borrowFile(player, signer, changes), feature: 'compare', releasedAt });
      const untilMs = Date.parse('2099-01-01');
      await expectError(open(old, { sinceMs: Date.parse('2020-12-30'), untilMs }), 'NOT_COVERED/BORROW');
      await expectError(open(old, { sinceMs: untilMs - dayMs, untilMs }), 'NOT_COVERED/EXPIRED');
      await expectError(open(server, { untilMs }), 'NOT_COVERED/BORROW');
      await expectError(open(server, { count: 2 }), ['NOT_COVERED/BORROW', 'NOT_COVERED/COUNT']);
      await expectError(open(server, {}, '2026-01-01'), 'NOT_COVERED/RELEASE');
      const file = await borrowFile(player, server, {});
      await expectError(player.openBorrow(server, { file, feature: 'enterprise' }), 'NOT_COVERED/REQUEST');
      expectFields('the borrow', (await open(server, { vendorData: 'gold' })).facts, { vendorData: undefined });
    },
  },
  {
    name: 'a borrow that the license does not cover is refused, and leaves no token',
    async play(player) {
      for (const [feature, days, lie, code] of [
        ['compare', 8, {}, 'NOT_COVERED/BORROW'],
        ['merge', 1, {}, 'NOT_COVERED/BORROW'],
        ['enterprise', 1, { feature: 'compare' }, 'NOT_COVERED/REQUEST'],
      ] as const) {
        const [file, product] = [
          await player.file('a.borrow'),
          await player.open(await player.fake({ features, lie })),
        ];
        await expectError(product.borrow({ file, feature, forMs: days * dayMs }), code, `${days} days of ${feature}`);
        const hasToken = existsSync(file) && (await readFile(file, 'utf8')).includes('"token"');
        expectThat(!hasToken, 'The file has the token of a borrow that was refused.');
      }
    },
  },
];
