import { createVirtualWorld } from '@lic/testkit';
import { MemoryDatabase } from './memory-database.ts';
import { testSharedStore } from './shared-store-suite.ts';

testSharedStore('in memory', async () => {
  const world = createVirtualWorld({ seed: 1 });
  // The suite only awaits its calls, so virtual time runs whenever one of them has scheduled something.
  let running: Promise<unknown> = Promise.resolve();
  const schedule: typeof world.schedule = (delayMs, run) => {
    running = running.then(() => world.run({ forMs: Math.ceil(delayMs) }));
    return world.schedule(delayMs, run);
  };
  const database = new MemoryDatabase(Object.create(world, { schedule: { value: schedule } }));
  return {
    store: database.connect(world.runtime('one')),
    other: database.connect(world.runtime('other')),
    async pass(ms) {
      database.clockOffsetMs += ms;
    },
  };
});
