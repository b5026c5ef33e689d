// The compiler checks these tests: `@ts-expect-error` fails if its line compiles.
import { expect, expectTypeOf, test } from 'vitest';
import * as basic from './index.ts';
import * as node from './node.ts';
import { memoryStore } from './testing/borrow-stores.ts';
import { servedProduct } from './testing/product.ts';

type Feature = 'compare' | 'merge';

test('a misspelled feature does not compile', async () => {
  const { options, run } = await servedProduct();
  for (const client of [basic.createClient<Feature>(options), node.createClient<Feature>(options)]) {
    expect(await run(client.withLicense('compare', () => 'done'))).toBe('done');
    const misspelled: Promise<unknown>[] = [
      // @ts-expect-error
      client.checkout('compar'),
      // @ts-expect-error
      client.checkoutAll([{ feature: 'compar' }]),
      // @ts-expect-error
      client.withLicense('compar', () => {}),
      // @ts-expect-error
      client.consume('compar'),
      // @ts-expect-error
      client.borrow('compar', { store: memoryStore(), for: 60_000 }),
    ];
    expectTypeOf<Parameters<typeof client.book>[0][number]['feature']>().toEqualTypeOf<Feature>();
    const codes = misspelled.map((call) => call.catch((error: unknown) => node.isDenialError(error) && error.code));
    expect(new Set(await run(Promise.all(codes)))).toEqual(new Set(['UNKNOWN_FEATURE']));
  }
});

test('each entry passes the names on, and takes any name without them', async () => {
  const { options } = await servedProduct();
  expectTypeOf(basic.createClient<Feature>(options).checkout).parameter(0).toEqualTypeOf<Feature>();
  expectTypeOf(node.createClient<Feature>(options).checkout).parameter(0).toEqualTypeOf<Feature>();
  expectTypeOf<Parameters<basic.OpenLicense<Feature>['checkout']>[0]>().toEqualTypeOf<Feature>();
  expectTypeOf(basic.createClient(options).checkout).parameter(0).toEqualTypeOf<string>();
  expectTypeOf(node.createClient(options).checkout).parameter(0).toEqualTypeOf<string>();
  const untyped: basic.Client = node.createClient<Feature>(options);
  const typed: node.Seats<Feature> = untyped;
  await expect(typed.close()).resolves.toBeUndefined();
});

test('the entry for Node has all errors and guards of the basic entry', () => {
  const errors = Object.entries(basic).filter(([name]) => /^is|Error/.test(name));
  expect(errors).toHaveLength(8);
  expect({ ...node }).toMatchObject(Object.fromEntries(errors));
});
