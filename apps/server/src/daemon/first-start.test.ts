import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { declareFirstStart, startMsMax, takeFirstStart } from './first-start.ts';

it.each([
  [startMsMax, true],
  [startMsMax + 1, false],
  [-1, false],
])('a declared first start counts after %i ms: %s, and never twice', async (laterMs, counts) => {
  await using directory = await TemporaryDirectory.make();
  const [data, nowMs] = [directory.at('data'), Date.UTC(2027, 0)];
  await declareFirstStart(data, nowMs);
  expect(await takeFirstStart(data, nowMs + laterMs)).toBe(counts);
  expect(await takeFirstStart(data, nowMs)).toBe(false);
});
