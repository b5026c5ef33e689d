// @module-tag long
import { products } from '@lic/support/products';
import { commandOf, RunningProduct } from '@lic/support/running-product';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep, until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const languages = ['C', 'C#', 'C++', 'Fortran', 'Java', 'JavaScript', 'Python'];
const leaseMs = 10_000;
/** Heartbeats are a quarter of the lease apart. The rest of that time allows for a slow answer. */
const quietMs = (leaseMs / 4) * 0.75;
const missing = [...new Set(products.map((product) => product.missing()))].filter(Boolean).join('; ');

describe.skipIf(missing !== '')(`a product in each language${missing && ` (${missing})`}`, () => {
  let triad: TriadUnderTest;
  const running: RunningProduct[] = [];
  const heldIds = async () => (await triad.status()).grants.map(({ id }) => id).sort();
  /** The result of each product, by its language. */
  const byLanguage = async (ask: (one: RunningProduct) => unknown) =>
    Object.fromEntries(await Promise.all(running.map(async (one) => [one.product.language, await ask(one)] as const)));
  const expectOfAll = async (ask: (one: RunningProduct) => unknown, expected: unknown) =>
    expect(await byLanguage(ask)).toEqual(await byLanguage(() => expected));

  beforeAll(async () => {
    for (const product of products) await product.command();
    const feature = { name: 'compare', version: '12.0', count: products.length, leaseSeconds: leaseMs / 1000 };
    triad = await TriadUnderTest.start([feature], ['failback=sticky'], 'tls');
    const leader = await triad.healthyLeader();
    for (const product of products) {
      const one = new RunningProduct(await commandOf(product, triad, leader), 'compare');
      running.push(one);
      await one.granted();
    }
  });
  afterAll(async () => {
    for (const one of running) await one[Symbol.asyncDispose]();
    await triad[Symbol.asyncDispose]();
  });

  it('wakes for its heartbeats, and not in between', async () => {
    await expectOfAll(async (one) => {
      let [count, sinceMs] = [one.wakeUps(), performance.now()];
      await until(`${one.product.language} is quiet for ${quietMs} ms`, () => {
        const latest = one.wakeUps();
        if (latest !== count) [count, sinceMs] = [latest, performance.now()];
        return performance.now() - sinceMs >= quietMs;
      });
      return until(`the next heartbeat of ${one.product.language}`, () => one.wakeUps() > count);
    }, true);
  });

  it('holds its seat through the same kill -9 of the leader', async () => {
    const before = await heldIds();
    expect(Object.keys(await byLanguage(() => true)).sort()).toEqual(languages);
    expect(before).toHaveLength(languages.length);
    const leader = await triad.healthyLeader();
    triad.killServer(leader);
    // Only the next leader can keep a seat for longer than this.
    await sleep(leaseMs);

    await triad.until('another server is in control', ({ inControl }) => inControl !== null && inControl !== leader);
    expect(await heldIds()).toEqual(before);
    await expectOfAll((one) => one.state(), 'holding');
    await expectOfAll((one) => one.end(), 0);
    await expectOfAll(({ lines }) => lines.slice(1), ['holding']);
    await triad.until('all seats are free', ({ grants }) => grants.length === 0);
  });
});
