import { silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { sharedLimits } from '../storage/shared/shared-limits.ts';
import { openSharedStorage } from '../storage/shared/shared-storage.ts';
import { MemoryDatabase } from '../storage/testing/memory-database.ts';
import { PersonalKeyCheck } from './personal-key-check.ts';

/** A process on a database, whose customer has only Ann's key. */
async function onDatabase() {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('process');
  const database = new MemoryDatabase(world);
  const parts = { runtime, logger: silentLogger };
  async function within<Result>(forMs: number, call: Promise<Result>): Promise<Result> {
    await world.run({ forMs });
    return call;
  }
  const storage = await within(100, openSharedStorage(database.connect(runtime), parts));
  const list = new TextEncoder().encode(JSON.stringify({ keys: ['ann'] }));
  const written = storage.customer('a').update('personal-keys', () => list);
  await within(100, written);
  const check = new PersonalKeyCheck('a', { ...parts, storage });
  return { check, within, depose: () => database.deposePrimary([runtime], 60_000) };
}

it('refuses an unknown key before the next routine write to the database', async () => {
  const { check, within } = await onDatabase();
  expect(await within(sharedLimits.confirmGapMs, check.refusalOf('bob'))).toBe('access');
});

it('calls no key unknown by the list of a deposed primary, which lacks the newest keys', async () => {
  const { check, within, depose } = await onDatabase();
  depose();
  expect(await within(2_000, check.refusalOf('bob'))).toBe('unready');
});

it('waits for no write if the list has the key', async () => {
  const { check, within, depose } = await onDatabase();
  depose();
  expect(await within(100, check.refusalOf('ann'))).toBeUndefined();
});
