import { describe } from 'vitest';
import { servedSince } from '../releases.ts';
import { ServedSample } from './served-sample.ts';
import { testShopSample } from './shop-cases.ts';

describe.each(servedSince('0.6.0'))('the office with a shop that $version has kept in a directory', (release) => {
  testShopSample(() => ServedSample.start(release));
});
