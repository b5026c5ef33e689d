import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { dayMs } from '@lic/runtime/internal/durations';
import { vendor } from '@lic/support/fake-server';
import { expectEqual, expectError, expectFields, expectThat } from '../runner/expectations.ts';
import type { Player, ProductOptions } from '../runner/player.ts';
import type { Scenario } from '../runner/scenario.ts';
import { strangersKey } from '../servers/vendor-keys.ts';
import { borrowFile, features } from './terms.ts';

const foreign = { features, vendor: 'globex', privateKeyPem: strangersKey.privateKeyPem };

/** A product of a user with these variables and an empty license directory. */
async function productWith(player: Player, variables: NodeJS.ProcessEnv, options: ProductOptions = {}) {
  const home = await player.file('home');
  const licenses = join(home, 'acme/licenses');
  await mkdir(licenses, { recursive: true });
  const driver = player.startDriver({ XDG_CONFIG_HOME: home, ...variables });
  const own = { driver, localLicenses: true, licenseStore: join(home, 'store'), ...options };
  return { product: await player.open({ vendorKeys: [vendor.publicKey] }, own), file: join(licenses, 'a.lic') };
}

/** One client with the servers of several settings (docs/reference/local-licenses.md, The order). */
export const severalSourcesScenarios: readonly Scenario[] = [
  {
    name: 'sources: a license that arrives later adds its servers, and the seats of both triads stay',
    isSlow: true,
    async play(player) {
      const [old, bought] = [await player.fake({ features, id: 'OLD' }), await player.fake({ features, id: 'NEW' })];
      const { product, file } = await productWith(player, { ACME_LICENSE_SERVERS: old.address });
      const first = await product.checkout('compare');
      const servers = [{ rank: 1, name: 'primary', address: bought.address, key: bought.key }];
      await writeFile(file, await bought.sign({ features, servers }));
      const second = await product.checkout('compare');
      expectEqual('the licenses', [first.facts.licenseId, second.facts.licenseId], ['OLD', 'NEW']);
      await rm(file);
      expectFields('the seat', (await product.checkout('merge')).facts, { licenseId: 'OLD' });
      for (const server of [old, bought]) server.cut();
      for (const server of [old, bought]) await server.untilHeard('resume');
      for (const seat of [first, second]) await seat.expectKept();
      await second.checkin();
      await bought.untilHeard('checkin');
      expectEqual("the other server's checkins", old.all('checkin'), []);
    },
  },
  {
    name: "sources: seats, units and borrows pass over another vendor's servers, which are then left alone",
    isSlow: true,
    async play(player) {
      const render = { name: 'render', version: '12.0', count: 10, metered: 'once' } as const;
      const [other, own] = [await player.fake(foreign), await player.fake({ features: [...features, render] })];
      const { product } = await productWith(player, { ACME_LICENSE_SERVERS: other.address, LIC_SERVERS: own.address });
      const file = await player.file('compare.borrow');
      await product.borrow({ file, feature: 'compare', forMs: dayMs });
      const hellos = other.all('hello').length;
      await product.returnBorrow(file);
      expectThat(!existsSync(file), 'The borrow was not returned.');
      await product.consume('render');
      expectFields('the seat', (await product.checkout('merge')).facts, { source: 'server' });
      expectEqual("the hellos at the other vendor's server", other.all('hello').length, hellos);
    },
  },
  {
    name: "sources: another vendor's servers rule out neither a borrow nor the wait for a local seat",
    isSlow: true,
    async play(player) {
      const [other, own] = [await player.fake(foreign), await player.fake({ features })];
      const { product, file } = await productWith(player, { LIC_SERVERS: other.address });
      const { message } = await expectError(product.checkout('compare'), 'SERVER_NOT_TRUSTED');
      expectThat(message.includes('LIC_SERVERS'), `The variable is not named: ${message}`);
      const orBorrowed = await borrowFile(player, own);
      expectFields('the seat', (await product.checkout('compare', { orBorrowed })).facts, { source: 'borrow' });
      await writeFile(file, await own.sign({ features: [{ name: 'one', version: '1', count: 1 }], servers: [] }));
      const seat = await product.checkout('one');
      const waiter = product.queue('one');
      await waiter.untilPosition(1);
      await seat.checkin();
      expectFields('the seat', (await waiter.seat()).facts, { sourcePath: file });
    },
  },
  {
    name: 'sources: the error about a host that ends in .lic says that no such file exists',
    isSlow: true,
    async play(player) {
      const down = await player.fake({ features });
      down.goDown();
      // With a proxy, the client looks up no name.
      const options = { proxy: down.address.replace('tls:', 'http:'), controlWaitMs: 500 };
      const { product } = await productWith(player, { ACME_LICENSE_SERVERS: 'seat.lic' }, options);
      const { message } = await expectError(product.checkout('compare'), 'NO_SERVER');
      expectThat(/\bfile\b/.test(message), `No file is mentioned: ${message}`);
    },
  },
];
