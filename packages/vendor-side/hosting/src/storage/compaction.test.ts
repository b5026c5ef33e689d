import { silentLogger } from '@lic/interfaces';
import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { Compaction } from './compaction.ts';

it.each([
  [hourMs, undefined],
  [dayMs, 1],
])('a waking compacts a short log only if its oldest command is a day old (age: %i ms)', async (ageMs, index) => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('process');
  const machine = { snapshot: async function* () {}, timeOf: () => runtime.now() - ageMs };
  const entries = [{ index: 1, term: 1, kind: 'command', data: Uint8Array.of(1) } as const];
  const compaction = new Compaction(
    { machine, runtime, logger: silentLogger, onReady() {} },
    { snapshot: undefined, entries },
  );
  compaction.beginIfDue();
  await world.run({ forMs: 1 });
  expect(compaction.take()?.snapshot?.index).toBe(index);
});
