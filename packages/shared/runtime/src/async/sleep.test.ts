import { getEventListeners } from 'node:events';
import { expect, it, vi } from 'vitest';
import { createVirtualWorld } from '../virtual/virtual-world.ts';
import { sleep } from './sleep.ts';

function setUp() {
  const world = createVirtualWorld({ seed: 1 });
  return { world, runtime: world.runtime('sleeper'), onEnd: vi.fn() };
}

it('resolves when the time has passed, and not before', async () => {
  const { world, runtime } = setUp();
  const endedMs = sleep(runtime, 250).then(() => world.nowMs);
  await world.run();
  expect(await endedMs).toBe(250);
});

it('yields to the event loop for 0 ms', async () => {
  const { world, runtime, onEnd } = setUp();
  void sleep(runtime, 0).then(onEnd);
  await world.settle();
  expect(onEnd).not.toHaveBeenCalled();
  await world.run();
  expect(onEnd).toHaveBeenCalled();
});

it('passes keepAlive to its timer', () => {
  const { runtime } = setUp();
  const setTimer = vi.spyOn(runtime, 'setTimer');
  void sleep(runtime, 1);
  void sleep(runtime, 1, { keepAlive: false });
  expect(setTimer.mock.calls.map(([, , options]) => options?.keepAlive)).toEqual([undefined, false]);
});

it('resolves and cancels its timer when the signal aborts', async () => {
  const { world, runtime } = setUp();
  const controller = new AbortController();
  const endedMs = sleep(runtime, 250, { signal: controller.signal }).then(() => world.nowMs);
  runtime.setTimer(100, () => controller.abort());
  await world.run();
  expect(await endedMs).toBe(100);
  expect(world.events).toBe(1);
});

it('sets no timer if the signal has already aborted', async () => {
  const { world, runtime } = setUp();
  await sleep(runtime, 250, { signal: AbortSignal.abort() });
  await world.run();
  expect(world.events).toBe(0);
});

it('leaves no listener on a signal that outlives it', async () => {
  const { world, runtime } = setUp();
  const { signal } = new AbortController();
  void sleep(runtime, 250, { signal });
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  await world.run();
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});
