import { createVirtualWorld } from '@lic/testkit';
import { AnswerDelay } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { delayedStorage } from './testing/delayed-storage.ts';
import { usageFileBytes } from './usage-files.ts';

it('has closed a file when it tells its size', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const { usage } = delayedStorage(world.runtime('process'), new AnswerDelay(world, onTestFinished)).customer('acme');
  const file = await usage.fileSystem.open(`${usage.folder}/day`, 'create');
  await file.write(new Uint8Array(3), 0, 3, 0);
  await file.close();
  // A pending close fails the test.
  expect(await usageFileBytes(usage, 'day')).toBe(3);
});
