import { randomInt } from 'node:crypto';
import { expect, it } from 'vitest';
import { playLife } from './testing/life.ts';

const firstSeed = Number(process.env['LIC_SEED'] ?? randomInt(2 ** 30));
const lives = Number(process.env['LIC_RUNS'] ?? 1000);

it.each(Array.from({ length: lives }, (_, at) => firstSeed + at))(
  'a subscriber has on each day what is paid for (seed %i)',
  async (seed) => {
    expect((await playLife(seed)).seen.size).toBeGreaterThan(1);
  },
);
