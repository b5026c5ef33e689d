import { expect, it } from 'vitest';
import type { LicenseServer } from '../license.ts';
import { needsSharedLog } from './server-count.ts';

it('requires one or three servers with local logs, and says what other counts need', () => {
  const whyNot = (count: number) =>
    needsSharedLog({ servers: Array.from({ length: count }, () => ({}) as LicenseServer) });
  expect([1, 3].map(whyNot)).toEqual([null, null]);
  expect(whyNot(2)).toMatch(/^The license lists 2 servers.*To run 2, store the log in an etcd cluster/);
  expect(whyNot(5)).toContain('lists 5 servers');
});
