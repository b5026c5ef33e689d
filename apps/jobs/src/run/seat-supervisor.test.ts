import type { SeatRequest } from '@lic/common/src/command-line/seat-options.ts';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { takeSeats } from '../seats/client-seats.ts';
import { type HeldSeats, isHeld } from '../seats/held-seats.ts';
import { FakePool } from '../testing/fake-pool.ts';
import { SeatSupervisor } from './seat-supervisor.ts';

/** A supervised program, with a fake pool of this many seats. */
async function keep(seats: number, options: { readonly offlineMs?: number } = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const pool = new FakePool(seats);
  const client = pool.client();
  const source = {
    take: (wanted: SeatRequest, how: Parameters<typeof takeSeats>[2]) => takeSeats(client, wanted, how),
    [Symbol.asyncDispose]: async () => {},
  };
  const wanted = { features: ['compare'], count: 1 };
  const taken = await source.take(wanted, { signal: new AbortController().signal, onQueued: () => {} });
  const told: string[] = [];
  const tell = (kind: string) => (text: string) => void told.push(`${kind} ${text}`);
  const runtime = world.runtime('run');
  const news = { warn: tell('warn'), note: tell('note'), lost: tell('LOST') };
  if (!isHeld(taken)) throw new Error(taken.message);
  const supervisor = new SeatSupervisor({ runtime, source, wanted, ...options, ...news }, taken satisfies HeldSeats);
  return { world, pool, told, supervisor };
}

it('reports a failover only as a detail', async () => {
  const { pool, told } = await keep(1);
  pool.grants[0]?.tell('reconnecting', {});
  pool.grants[0]?.tell('resumed', {});
  expect(told).toEqual([expect.stringMatching(/^note looking for/), expect.stringMatching(/^note resumed/)]);
});

it.each(['revoked', 'removed', 'idle'] as const)('treats %s as final', async (code) => {
  const { world, pool, told } = await keep(2);
  pool.grants[0]?.tell('ended', { code, note: 'maintenance' });
  await world.settle();
  expect(told).toEqual([`LOST the seat of compare was lost (${code}: maintenance)`]);
  expect(pool.inUse).toBe(0);
});

it('requests the seat again if the servers reclaimed it as dead', async () => {
  const { world, pool, told, supervisor } = await keep(1);
  for (const grant of [0, 1]) {
    pool.grants[grant]?.tell('ended', { code: 'reclaimed' });
    await world.settle();
    expect([pool.inUse, told.at(-1)]).toEqual([1, 'warn the program has regained a seat of compare']);
  }
  await supervisor.giveBack();
  expect([pool.inUse, told.length]).toEqual([0, 4]);
});

it('cancels the queued checkout if the program exits before it regains a seat', async () => {
  const { world, pool, told, supervisor } = await keep(1);
  const other = pool.client();
  const othersSeat = other.checkout('compare', { wait: 1_000 });
  pool.grants[0]?.tell('ended', { code: 'reclaimed' });
  await othersSeat;
  await world.settle();
  expect(pool.queued).toBe(1);
  await supervisor.giveBack();
  expect([pool.queued, told.filter((text) => text.startsWith('LOST'))]).toEqual([0, []]);
});

it('keeps the program running for the allowed time while no server answers', async () => {
  const patient = await keep(1);
  const strict = await keep(1, { offlineMs: 5_000 });
  const back = await keep(1, { offlineMs: 5_000 });
  for (const { world, pool } of [patient, strict, back]) {
    pool.grants[0]?.tell('lost', {});
    await world.run({ forMs: 4_999 });
  }
  expect(strict.told).toEqual([expect.stringMatching(/^warn no license server has responded for 10 s/)]);
  back.pool.grants[0]?.tell('resumed', {});
  for (const { world } of [patient, strict, back]) await world.run({ forMs: 3_600_000 });
  expect(strict.told.slice(1)).toEqual(['LOST no license server has responded for 15 s']);
  expect(patient.told).toHaveLength(1);
  expect(back.told.slice(1)).toEqual(['warn the servers are responding again; the seat is still held']);
});
