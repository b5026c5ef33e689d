import { silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { AnswerDelay } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { sharedLimits } from '../storage/shared/shared-limits.ts';
import { openSharedStorage } from '../storage/shared/shared-storage.ts';
import { MemoryDatabase } from '../storage/testing/memory-database.ts';
import { OrphanWatch } from './orphan-watch.ts';

const hourMs = 3_600_000;

it("orphans that can't start crowd out no other, and are tried ever more rarely", async () => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('process');
  const labels = Array.from({ length: sharedLimits.orphansAtOnceMax + 1 }, (_, at) => `customer${at}`);
  const store = new MemoryDatabase(world).connect(runtime, new AnswerDelay(world, onTestFinished));
  const opening = openSharedStorage(
    { ...store, orphans: async ({ countMax }) => labels.slice(0, countMax) },
    { runtime, logger: silentLogger },
  );
  await world.run({ forMs: 1_000 });
  const { sharing } = await opening;
  const attempts: string[] = [];
  const adopt = async (label: string): Promise<void> => void attempts.push(label);
  new OrphanWatch({ runtime, logger: silentLogger, sharing, adopt });

  await world.run({ forMs: 3 * sharedLimits.orphansEveryMs });
  expect(new Set(attempts).size).toBe(labels.length);

  await world.run({ forMs: hourMs / 4 });
  const ofFirst = attempts.filter((label) => label === 'customer0');
  expect(ofFirst.length).toBeGreaterThan(3);
  expect(ofFirst.length).toBeLessThan(10);
});
