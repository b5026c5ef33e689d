import { rmSync, symlinkSync } from 'node:fs';
import { expect, it } from 'vitest';
import { tryLock } from './built-once.ts';
import { TemporaryDirectory } from './temporary-directory.ts';

it('gives a lock to one caller at a time', async () => {
  await using directory = await TemporaryDirectory.make();
  const lock = directory.at('lock');
  expect([tryLock(lock), tryLock(lock)]).toEqual([true, false]);
  rmSync(lock);
  expect(tryLock(lock)).toBe(true);
});

it('does not fail if a lock appears after it has looked for one', async () => {
  await using directory = await TemporaryDirectory.make();
  // A link without a target seems absent, but can't be created, just like such a lock.
  symlinkSync(directory.at('nothing'), directory.at('lock'));
  expect(tryLock(directory.at('lock'))).toBe(false);
});
