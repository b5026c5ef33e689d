import { silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { AnswerDelay } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { MemoryDatabase } from '../testing/memory-database.ts';
import { openSharedStorage } from './shared-storage.ts';

it.each([1, 2, 3, 4, 5])('writes of a document keep their order while they overlap, seed %i', async (seed) => {
  const world = createVirtualWorld({ seed });
  const runtime = world.runtime('process');
  const opening = openSharedStorage(
    new MemoryDatabase(world).connect(runtime, new AnswerDelay(world, onTestFinished)),
    { runtime, logger: silentLogger },
  );
  await world.run({ forMs: 1_000 });
  const storage = await opening;
  const write = (value: number) => storage.write('mark', Uint8Array.of(value));

  const first = write(1);
  const last = Promise.all([write(2), write(3), first.then(() => write(4))]).then(() => storage.read('mark'));
  await world.run({ forMs: 1_000 });
  expect(await last).toEqual(Uint8Array.of(4));
});

it('leaves a customer with its owner while the disk is full, since its holders could not resume', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const database = new MemoryDatabase(world);
  const holder = { holdMs: () => undefined, onEnded() {} };
  async function finish<Result>(call: Promise<Result>): Promise<Result> {
    await world.run({ forMs: 6_000 });
    return call;
  }
  function open(name: string) {
    const runtime = world.runtime(name);
    return openSharedStorage(database.connect(runtime, new AnswerDelay(world, onTestFinished)), {
      runtime,
      logger: silentLogger,
    });
  }
  const [owner, other] = await finish(Promise.all([open('owner'), open('other')]));
  await finish(owner.take('a', holder));

  database.noRoomChance = 1;
  expect(await finish(other.take('a', holder))).toBe('unready');
  database.noRoomChance = 0;
  expect(await finish(other.take('a', holder))).toMatchObject({ hasEnded: false });
});
