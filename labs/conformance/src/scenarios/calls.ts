import { readFile } from 'node:fs/promises';
import { dayMs } from '@lic/runtime/internal/durations';
import { expectEqual, expectError, expectFields, expectThat } from '../runner/expectations.ts';
import type { Scenario } from '../runner/scenario.ts';
import { listenAsProxy } from '../servers/http-proxy.ts';
import { borrowFile, compare, features, shortLeaseSeconds } from './terms.ts';

const proxyUrl = (address: string, credentials: string): string => address.replace('tls://', `http://${credentials}@`);

/** The rules of docs/reference/client-calls.md, and the calls around a borrow. */
export const callScenarios: readonly Scenario[] = [
  {
    name: "calls: the features of the servers' license are listed without a seat",
    async play(player) {
      const office = { name: 'office', version: '1.0', count: 1, suite: [{ name: 'merge', version: '3.0' }] };
      const old = { ...compare, version: '9.0', expiresAt: '2020-12-31', graceDays: 5 };
      const server = await player.fake({ features: [{ ...office, vendorData: 'gold' }, compare, old] });
      const listed = await (await player.open(server)).features();
      expectEqual(
        'the features',
        listed.map(({ feature, version, expiresAtMs, vendorData }) => [feature, version, expiresAtMs, vendorData]),
        [
          ['compare', '9.0', Date.parse('2021-01-01'), undefined],
          ['compare', '12.0', undefined, undefined],
          ['merge', '3.0', undefined, 'gold'],
          ['office', '1.0', undefined, 'gold'],
        ],
      );
      for (const one of listed)
        expectFields('a feature', one, { licensee: 'Contoso', licenseId: 'EVAL-1', source: 'server' });
      expectEqual('the checkouts', server.all('checkout'), []);
    },
  },
  {
    name: 'calls: a reclaimed seat is taken again',
    triad: 'shared',
    features: { solve: { count: 2, leaseSeconds: shortLeaseSeconds } },
    async play(player, { triad, feature }) {
      const gates = await Promise.all(triad.addresses.map((address) => player.gate(address)));
      const target = triad.behind(gates);
      const seat = await (await player.open(target, { retake: true })).checkout(feature('solve'), { count: 2 });
      const setBlocked = (isBlocked: boolean): void => {
        for (const gate of gates) Object.assign(gate, { isBlocked }).cut();
      };
      setBlocked(true);
      await triad.untilTaken(feature('solve'), 0);
      await seat.untilLost();
      setBlocked(false);
      await seat.untilHolds(true);
      await seat.untilResumed();
      await triad.untilTaken(feature('solve'), 2);
      await seat.checkin();
      await triad.untilTaken(feature('solve'), 0);
    },
  },
  {
    name: 'calls: an HTTP proxy carries the connection, and needs its password',
    isSlow: true,
    async play(player) {
      const [server, down] = [await player.fake({ features }), await player.fake({ features })];
      down.goDown();
      await using proxy = await listenAsProxy(new URL(down.address).host, server.address, 'ann:p@ss');
      const wrong = { proxy: proxyUrl(proxy.address, 'ann:wrong'), controlWaitMs: 1_000 };
      await expectError(player.checkout(down, 'compare', wrong), 'NO_SERVER');
      const product = await player.open(down, { proxy: proxyUrl(proxy.address, 'ann:p%40ss') });
      await (await product.checkout('compare')).expectKept();
      // A proxy forwards a reset as a FIN, which would free seats in use (guarantee L6 Release on disconnect).
      expectThat(server.pongs === 0, 'The client has announced its resets through a proxy.');
      await product.close();
      await player.checkout(server, 'compare');
      expectThat(server.pongs > 0, 'The client has not announced its resets on a direct connection.');
    },
  },
  {
    name: 'calls: LIC_LOG names a log that has no secrets',
    isSlow: true,
    async play(player) {
      const [server, log] = [await player.fake({ features }), await player.file('lic.log')];
      const { host } = new URL(server.address);
      await using proxy = await listenAsProxy(host, server.address, 'ann:sesame');
      const booking = 'kX9b3Jm5T0uY2cPq7sVwZg';
      const driver = player.startDriver({ LIC_LOG: log, LIC_BOOKING: booking });
      const product = await player.open(server, { driver, proxy: proxyUrl(proxy.address, 'ann:sesame') });
      await product.checkout('merge');
      await product.borrow({ file: await player.file('a.borrow'), feature: 'compare', forMs: dayMs });
      await expectError(product.checkout('enterprise'), 'NOT_COVERED/FEATURE');
      await driver.end();
      const text = await readFile(log, 'utf8');
      expectThat(/^([\d-]{10}T[\d:.]{12}Z lic\[\d+\] .*\n)+$/.test(text), `A line has another form:\n${text}`);
      for (const fact of [host, 'merge', 'NOT_COVERED']) expectThat(text.includes(fact), `The log lacks ${fact}.`);
      const sent = JSON.stringify(server.heard).match(/(?<="(secret|borrow)":")[^"]+/g) ?? [];
      for (const secret of [...sent, booking, 'sesame', btoa('ann:sesame')])
        expectThat(!text.includes(secret), `The log has the secret ${secret}.`);
    },
  },
  {
    name: 'calls: a borrow is presented to the servers',
    async play(player) {
      const server = await player.fake({ features });
      const [product, file] = [await player.open(server), await borrowFile(player, server)];
      await product.presentBorrow(file);
      const { token } = await server.untilHeard('present');
      expectThat((await readFile(file, 'utf8')).includes(JSON.stringify(token)), 'Another token was presented.');
      await expectError(product.presentBorrow(await player.file('none.borrow')), 'BORROW_UNKNOWN');
    },
  },
  {
    name: 'calls: a borrow is presented without licenses that exceed a message',
    async play(player) {
      const server = await player.fake({ features });
      const product = await player.open(server);
      let expected = '';
      const edit = (token: string): string => {
        expected = JSON.stringify({ ...JSON.parse(token), licenses: [] });
        return token.replace('"licenses":["', `$&${' '.repeat(600_000)}`);
      };
      await product.presentBorrow(await borrowFile(player, server, { edit }));
      const { token } = await server.untilHeard('present');
      expectThat(token === expected, 'The token was not presented with an empty list of licenses.');
    },
  },
  {
    name: 'calls: a checkout falls back to a borrow only without servers, and within its count',
    isSlow: true,
    async play(player) {
      const server = await player.fake({ features });
      const orBorrowed = await borrowFile(player, server);
      const online = await player.open(server);
      expectFields('the seat', (await online.checkout('compare', { orBorrowed })).facts, { source: 'server' });
      await online.close();
      server.goDown();
      const offline = await player.open(server, { controlWaitMs: 1_000 });
      const seat = await offline.checkout('compare', { orBorrowed });
      expectFields('the seat', seat.facts, { source: 'borrow' });
      await seat.expectKept();
      await expectError(offline.checkout('compare', { orBorrowed }), 'NO_SERVER', 'a second seat');
      await expectError(offline.checkout('merge', { orBorrowed }), 'NO_SERVER', 'another feature');
    },
  },
];
