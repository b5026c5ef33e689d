import { hostedFiguresSchema } from '@lic/vendor/internal/hosting';
import { expect, it } from 'vitest';
import { snapshotEntries } from '../storage/compaction.ts';
import { holdMs, hourMs, TestCustomer } from './customer.test.fixture.ts';
import { figureLimits } from './seat-figures.ts';

const dayMs = 24 * hourMs;
const checkout = (feature: string, count = 1) => ({ t: 'checkout', feature, version: '1', count });

async function setUp() {
  const customer = new TestCustomer();
  // No test may cross midnight by chance.
  await customer.pass(dayMs - (customer.runtime.now() % dayMs));
  await customer.sell([{ name: 'cad', version: '1', count: 3, borrow: { longestSeconds: 864_000, countMax: 3 } }]);
  await customer.wake();
  const cad = () => hostedFiguresSchema.parse(customer.server.figures()).features[0];
  return { customer, cad, counts: () => cad()?.days.map(({ peak, denials }) => [peak, denials]) };
}

it('counts each denial once across restarts and snapshots, and writes only for a snapshot', {
  tags: 'slow',
}, async () => {
  const { customer, cad, counts } = await setUp();
  const { write } = customer.storage;
  let writes = 0;
  customer.storage.write = (document, contents) => {
    if (document === 'figures') writes++;
    return write(document, contents);
  };
  await customer.ask('ann', checkout('cad', 2));
  await customer.ask('bob', checkout('a-name-of-a-user'));
  const rounds = 5;
  const denialsPerRound = snapshotEntries / 2;
  for (let round = 1; round <= rounds; round++) {
    for (let denial = 0; denial < denialsPerRound; denial++) await customer.ask('bob', checkout('cad', 2));
    // A stop would abandon a pending snapshot, and the next start would take it again.
    await customer.pass(0);
    await customer.sleep();
    await customer.wake();
    expect(counts()).toEqual([[2, round * denialsPerRound]]);
  }
  expect(writes).toBe(2);
  expect(cad()).toMatchObject({ feature: 'cad', licensed: 3, inUse: 2 });
  expect(customer.server.figures()?.features).toHaveLength(1);
  await customer.pass(2 * holdMs);
  expect(cad()).toMatchObject({ inUse: 0, days: [{ peak: 2 }] });
});

it('counts borrowed seats on the days of a sleep, and forgets days after 30', async () => {
  const { customer, counts } = await setUp();
  const borrow = { ...checkout('cad', 2), t: 'borrow', borrow: 'b'.repeat(22), ends: { inMs: 2.5 * dayMs } };
  expect(await customer.ask('ann', borrow)).toMatchObject({ t: 'borrowed' });
  await customer.pass(2 * holdMs);
  const sleepFor = async (days: number): Promise<void> => {
    await customer.sleep();
    await customer.pass(days * dayMs);
    await customer.wake();
  };
  await sleepFor(5);
  expect(counts()).toEqual([0, 1, 2].map(() => [2, 0]));
  await sleepFor(figureLimits.days - 4);
  expect(counts()).toEqual([[2, 0]]);
});

it('keeps the features with denials if not all fit into a pull', async () => {
  const { customer } = await setUp();
  const names = Array.from({ length: figureLimits.features + 20 }, (_, at) => `${'f'.repeat(20)}${at}`);
  const license = await customer.sell(names.map((name) => ({ name, version: '1', count: 1 })));
  await customer.until(customer.server.installLicense(license));
  const last = names.at(-1)!;
  await customer.ask('ann', checkout(last, 2));
  const { features } = hostedFiguresSchema.parse(customer.server.figures());
  expect(features).toHaveLength(figureLimits.features);
  expect(features.at(-1)).toMatchObject({ feature: last, days: [{ denials: 1 }] });
});

it('reports all days of sixty features that are in daily use', { tags: 'slow' }, async () => {
  const { customer } = await setUp();
  const names = Array.from({ length: 60 }, (_, at) => `feature-${at}`);
  const terms = { version: '1', count: 1, borrow: { longestSeconds: 40 * 86_400, countMax: 1 } };
  await customer.until(customer.server.installLicense(await customer.sell(names.map((name) => ({ name, ...terms })))));
  for (const name of names) {
    const borrow = { ...checkout(name), t: 'borrow', borrow: name.padEnd(22, 'b'), ends: { inMs: 35 * dayMs } };
    expect(await customer.ask('ann', borrow)).toMatchObject({ t: 'borrowed' });
  }
  await customer.sleep();
  await customer.pass(figureLimits.days * dayMs);
  await customer.wake();
  const { features } = hostedFiguresSchema.parse(customer.server.figures());
  expect(features.map(({ days }) => days.length)).toEqual(names.map(() => figureLimits.days));
  expect(JSON.stringify(features).length).toBeGreaterThan(65_536);
  await customer.sleep();
});
