import { hash } from 'node:crypto';
import { runtime } from '@lic/runtime';
import { describe, expect, it } from 'vitest';
import { StoreStress, type StressCounts } from './testing/store-stress.ts';

/** The seeds of every run. */
const recordedSeeds: readonly number[] = [574, 2609, 2925, 4839, 1_221_791_460, 1_204_702_075, 234_226_970];
/** How long fresh seeds are tried, ms. */
const freshMs = Number(process.env.LIC_STORE_STRESS_MS ?? 3_000);

async function runSeed(seed: number, isUneven = false): Promise<StressCounts> {
  try {
    return await new StoreStress(seed, { isUneven }).run();
  } catch (error) {
    throw new Error(`seed ${seed}${isUneven ? ', uneven' : ''}`, { cause: error });
  }
}

describe('the log under crashes, faults and corruption', () => {
  it('passes the fixed seeds', { tags: 'slow' }, async () => {
    for (const seed of recordedSeeds) await runSeed(seed);
  });

  it('keeps what it has acknowledged, on a disk whose calls overtake each other', { tags: 'guarantee' }, async () => {
    for (let seed = 0; seed < 40; seed++) await runSeed(seed, true);
  });

  it('leaves the same files again with the same seed', { tags: 'slow' }, async () => {
    const play = async (seed: number) => {
      const stress = new StoreStress(seed);
      return [await stress.run(), ...[...stress.files].map(([name, bytes]) => [name, hash('sha256', bytes)])];
    };
    const outcome = await play(1);
    expect(await play(1)).toEqual(outcome);
    expect(await play(2)).not.toEqual(outcome);
  });

  if (process.env.LIC_LONG === '1')
    it('has everything that it acknowledged, or says that it is damaged', async () => {
      const sum: StressCounts = { lives: 0, acknowledged: 0, faults: 0, damaged: 0, salvaged: 0 };
      const beganMs = runtime.monotonic();
      const base = new DataView(runtime.random(4).buffer).getUint32(0);
      // At least enough seeds for every kind of event to occur.
      for (let count = 0; count < 40 || runtime.monotonic() - beganMs < freshMs; count++) {
        const counts = await runSeed(base + count, count % 2 === 1);
        for (const key of Object.keys(sum) as (keyof StressCounts)[]) sum[key] += counts[key];
      }
      for (const [what, count] of Object.entries(sum)) expect(count, what).toBeGreaterThan(0);
    });
});
