import { errorCode, silentLogger } from '@lic/interfaces';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect, test } from 'vitest';
import { createServerClient } from '../../client.ts';
import { delayedStore } from '../../testing/delayed-store.ts';
import { type ServedTriad, serveTriad } from '../../testing/served-triad.ts';
import type { SourceListParts } from '../sources/source-list-parts.ts';
import { SourceOrder } from './source-order.ts';

const features = [{ name: 'compare', count: 2, borrow: { longestSeconds: 7200, countMax: 2 } }];

const seatsOf = ({ triad }: ServedTriad): number =>
  [...triad.ledger.grants()].filter(({ state }) => state === 'borrowed').length;

/** Two triads of one vendor, and a store with a borrow of the first. */
async function borrowed(featuresOfOther = features) {
  const issuer = await serveTriad(features);
  const other = await serveTriad(featuresOfOther, issuer);
  for (const { triad } of [issuer, other]) triad.setLeader(1);
  const { vendorKey, network, world } = issuer;
  const common = { vendorKey, runtime: world.runtime('laptop'), identity: { user: 'ann', host: 'laptop' } };
  const connect: SourceListParts['connect'] = ({ addresses }, returns) =>
    createServerClient(
      { ...common, servers: addresses, transports: [network.transport('laptop')], controlWaitMs: 500 },
      returns,
    );
  const store = delayedStore(issuer.world);
  await issuer.run(connect(issuer).client.borrow('compare', { store, for: hourMs }));
  const sourcesOf = (...triads: readonly ServedTriad[]) => {
    const settings = triads.map(({ addresses }) => ({ addresses, paths: [] }));
    const noFiles = { directories: [], trial: undefined, localLicenses: false, licenseStore: undefined };
    return new SourceOrder({ ...common, ...noFiles, revoked: {}, logger: silentLogger, settings, connect });
  };
  const takeDown = (triad: ServedTriad): void => {
    triad.refuse = () => ({ t: 'error', code: 'BUSY', message: 'Down.', retryable: true });
  };
  const bringUp = (triad: ServedTriad): void => {
    triad.refuse = () => undefined;
  };
  return { issuer, other, store, sourcesOf, takeDown, bringUp };
}

test('a return fails and keeps the file while its issuer is down, although other servers answer', async () => {
  const { issuer, other, store, sourcesOf, takeDown, bringUp } = await borrowed();
  takeDown(issuer);
  expect(await issuer.run(sourcesOf(issuer, other).returnBorrow(store)).catch(errorCode)).toBe('NO_SERVER');
  expect(await store.load()).toContain('"disabled"');

  bringUp(issuer);
  await issuer.run(sourcesOf(other, issuer).returnBorrow(store));
  expect([seatsOf(issuer), await store.load()]).toEqual([0, undefined]);
});

test('a return that its issuer has confirmed needs no other servers', async () => {
  const { issuer, other, store, sourcesOf, takeDown } = await borrowed();
  takeDown(other);
  await issuer.run(sourcesOf(other, issuer).returnBorrow(store));
  expect([seatsOf(issuer), await store.load()]).toEqual([0, undefined]);
});

test('a return succeeds if all servers answer and none is the issuer, as after a move', async () => {
  const { other, store, sourcesOf } = await borrowed();
  await other.run(sourcesOf(other).returnBorrow(store));
  expect(await store.load()).toBeUndefined();
});

test('a file without a token needs only one answer', async () => {
  const { issuer, other, store, sourcesOf, takeDown } = await borrowed();
  await store.save(JSON.stringify({ pending: 'a'.repeat(22) }));
  takeDown(issuer);
  await issuer.run(sourcesOf(issuer, other).returnBorrow(store));
  expect(await store.load()).toBeUndefined();
});

test("a new borrow at other servers does not replace a return that the issuer hasn't confirmed", async () => {
  const { issuer, other, store, sourcesOf, takeDown, bringUp } = await borrowed();
  takeDown(issuer);
  await issuer.run(sourcesOf(issuer).returnBorrow(store)).catch(() => {});
  const borrow = () => issuer.run(sourcesOf(other, issuer).borrow('compare', { store, for: hourMs }));
  await expect(borrow()).rejects.toThrow('mem://primary:1');
  expect([seatsOf(issuer), seatsOf(other)]).toEqual([1, 0]);

  bringUp(issuer);
  await borrow();
  expect([seatsOf(issuer), seatsOf(other)]).toEqual([0, 1]);
});

test('servers that lack the feature neither end a borrow nor hide an outage of those that have it', async () => {
  const { issuer, other, sourcesOf, takeDown } = await borrowed(features.map((one) => ({ ...one, name: 'view' })));
  const borrow = (sources: SourceOrder) =>
    issuer.run(sources.borrow('compare', { store: delayedStore(issuer.world), for: hourMs }));
  await borrow(sourcesOf(other, issuer));
  expect(seatsOf(issuer)).toBe(2);

  takeDown(issuer);
  expect(await borrow(sourcesOf(issuer, other)).catch(errorCode)).toBe('NO_SERVER');
});
