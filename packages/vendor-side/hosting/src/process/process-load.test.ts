import type { Runtime } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { ProcessLoad } from './process-load.ts';

/** The load of a process with one customer, whose next timers are late by these times. */
function loadWith(latenessMs: number[] = []) {
  const world = createVirtualWorld({ seed: 1 });
  const punctual = world.runtime('process');
  const runtime: Pick<Runtime, 'monotonic' | 'setTimer'> = {
    monotonic: () => punctual.monotonic(),
    setTimer: (ms, run) => punctual.setTimer(ms + (latenessMs.shift() ?? 0), run),
  };
  const customers = new Map([['acme', { connections: 1, sessions: 0 }]]);
  return { world, load: new ProcessLoad({ runtime, customers, wakeUps: { longestWaitMs: 0 } }) };
}

it.each([
  { latenessMs: [200, 0, 200], isOverloaded: false },
  { latenessMs: [200, 200], isOverloaded: true },
])('timers that are late by $latenessMs mean overload: $isOverloaded', async ({ latenessMs, isOverloaded }) => {
  const { world, load } = loadWith([...latenessMs]);
  load.serverStarted('acme', 0);
  await world.run({ forMs: 3_000 });
  expect(load.isOverloaded).toBe(isOverloaded);
});

it.each([
  { sessions: 0, isOverloaded: false },
  { sessions: 2, isOverloaded: true },
])('64 servers that start with $sessions sessions mean overload: $isOverloaded', async ({ sessions, isOverloaded }) => {
  const { world, load } = loadWith();
  for (let server = 0; server < 64; server++) load.serverStarted(`customer${server}`, sessions);
  await world.run({ forMs: 1_000 });
  expect(load.isOverloaded).toBe(isOverloaded);
});
