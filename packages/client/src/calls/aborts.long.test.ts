import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { servedProduct } from '../testing/product.ts';

test('10,000 operations leave no listener on their common signal', async () => {
  const { client, run } = await servedProduct([{ name: 'compare', count: 100 }]);
  const { signal } = new AbortController();
  const listeners = (): number => getEventListeners(signal, 'abort').length;
  const counts: number[] = [];
  const work = async (): Promise<void> => {
    for (let done = 0; done < 100; done++) counts.push(await client.withLicense('compare', listeners, { signal }));
  };
  await run(Promise.all(Array.from({ length: 100 }, work)));
  expect([counts.length, new Set(counts), listeners()]).toEqual([10_000, new Set([1]), 0]);
});
