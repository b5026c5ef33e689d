import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { generatedInput } from '@lic/testkit';
import { expect, it } from 'vitest';
import { inspectSegment } from './segment-inspection.ts';
import { inspectSnapshot } from './snapshot-files.ts';

const directory = join(import.meta.dirname, 'fixtures/format-1');

const files = await Promise.all(
  (await readdir(directory))
    .filter((name) => /\.(seg|snap)$/.test(name))
    .map((name) => readFile(join(directory, name))),
);

it('generated input: segments and snapshots of any bytes are read up to the damage, and never throw', () => {
  const { seed, numRuns } = generatedInput(process.env, 500);
  const random = seededRandom(seed);
  for (let round = 0; round < numRuns; round++) {
    const original = random.pick(files);
    const changed = Buffer.from(original.subarray(0, random.between(0, original.length)));
    for (let flips = random.between(0, 4); flips > 0 && changed.length > 0; flips--)
      changed[random.between(0, changed.length - 1)] = random.between(0, 255);
    const whole = inspectSegment(original)?.entries ?? [];
    const found = inspectSegment(changed)?.entries ?? [];
    expect(found).toEqual(whole.slice(0, found.length));
    const snapshot = inspectSnapshot(changed);
    if (snapshot !== undefined) expect(changed.equals(original)).toBe(true);
  }
});
