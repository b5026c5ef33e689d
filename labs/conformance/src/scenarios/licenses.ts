import { expectError, expectFields } from '../runner/expectations.ts';
import type { Player } from '../runner/player.ts';
import type { Site, TriadScenario } from '../runner/scenario.ts';
import { nextKey, rsaKey, strangersKey } from '../servers/vendor-keys.ts';

/** A connected client and a new one both get the seats of an add-on. The site has one seat of `base`. */
async function addOn(player: Player, { triad, feature, features, together }: Site): Promise<void> {
  const product = await player.open(triad);
  const seat = await product.checkout(feature('base'));
  const added = [...features('base'), ...features('added')].map((name) => ({ name, version: '12.0', count: 2 }));
  await together(async () => triad.load(triad.license, await triad.sign('ADD-ON', { features: added })));
  await product.checkout(feature('base'), { count: 2 });
  const fresh = await player.checkout(triad, feature('added'), { user: 'bob' });
  expectFields('the seat of the add-on', fresh.facts, { licenseId: 'ADD-ON' });
  await seat.expectKept();
}

/** Licenses that change while products run. */
export const licenseScenarios: readonly TriadScenario[] = [
  {
    name: 'an add-on is loaded while a product runs',
    triad: 'exclusive',
    features: { base: { count: 1 } },
    play: addOn,
  },
  {
    name: 'a seat ends if the new license lacks its feature',
    triad: 'exclusive',
    features: { kept: { count: 1 }, dropped: { count: 1 } },
    async play(player, { triad, feature, features, together }) {
      const product = await player.open(triad);
      const [kept, dropped] = [await product.checkout(feature('kept')), await product.checkout(feature('dropped'))];
      const smaller = features('kept').map((name) => ({ name, version: '12.0', count: 1 }));
      await together(async () => triad.load(await triad.sign('SMALLER', { features: smaller })));
      await dropped.expectEnd('removed');
      await kept.expectKept();
    },
  },
  {
    name: 'a license with an RSA signature is accepted',
    triad: 'exclusive',
    features: { solve: { count: 1 } },
    async play(player, { triad, feature, together }) {
      const key = await rsaKey();
      await together(async () => triad.load(await triad.sign('RSA-1', { key })));
      const vendorKeys = [key.publicKey, ...triad.vendorKeys];
      const seat = await player.checkout(triad, feature('solve'), { vendorKeys });
      expectFields('the seat', seat.facts, { licenseId: 'RSA-1' });
    },
  },
  {
    name: 'a key change keeps the products that list both keys working',
    triad: 'exclusive',
    features: { solve: { count: 3 } },
    async play(player, { triad, feature, together }) {
      const product = await player.open(triad, { vendorKeys: [...triad.vendorKeys, nextKey.publicKey] });
      const seat = await product.checkout(feature('solve'));
      await together(async () => triad.load(await triad.sign('NEXT-1', { key: nextKey })));
      expectFields('the new seat', (await product.checkout(feature('solve'))).facts, { licenseId: 'NEXT-1' });
      await seat.expectKept();
      await player.checkout(triad, feature('solve'), { vendorKeys: [nextKey.publicKey] });
      await expectError(player.checkout(triad, feature('solve')), 'SERVER_NOT_TRUSTED', 'a product with the old key');
    },
  },
  {
    name: 'a self-signed license gives a connected product nothing',
    triad: 'exclusive',
    features: { solve: { count: 2 } },
    async play(player, { triad, feature, together }) {
      const product = await player.open(triad);
      await product.checkout(feature('solve'));
      await together(async () => triad.load(await triad.sign('OWN-1', { key: strangersKey })));
      await expectError(product.checkout(feature('solve')), 'SERVER_NOT_TRUSTED');
    },
  },
];
