import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { between, servedSince } from '../releases.ts';
import { stampDirectoryInPlace } from '../stores.ts';
import { ServedSample } from './served-sample.ts';
import { testShopSample, testWhatHasEnded } from './shop-cases.ts';

describe.each(servedSince('0.6.0'))('the office with a shop that $version has kept in a directory', (release) => {
  testShopSample(() => ServedSample.start(release));

  if (!between('2.0.0').includes(release)) return;

  testWhatHasEnded(() => ServedSample.start(release, undefined, (office) => stampDirectoryInPlace(office, 'office')));

  it('has its customers and orders in the acknowledged copy, if git has removed the working files', {
    tags: 'slow',
  }, async () => {
    const sample = await ServedSample.start(release, undefined, async (office) => {
      await stampDirectoryInPlace(office, 'office');
      for (const name of ['journals', 'licenses', 'shop']) await rm(join(office, name), { recursive: true });
    });
    for (const [name, customer] of Object.entries(sample.answers.customers))
      expect(await sample.customer(name)).toMatchObject(customer);
    expect((await sample.orders()).waiting).toHaveLength(5);
  });
});
