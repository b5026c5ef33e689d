import type { Runtime } from '@lic/interfaces';
import { expect, it, vi } from 'vitest';
import { createVirtualWorld } from '../virtual/virtual-world.ts';
import { PeriodicTask } from './periodic-task.ts';

/** Records the times of its runs, and stops itself when it has used up its pauses. */
class ScriptedTask extends PeriodicTask {
  readonly runsMs: number[] = [];
  readonly #runtime: Runtime;
  readonly #pausesMs: number[];

  constructor(runtime: Runtime, pausesMs: readonly number[], firstMs?: number) {
    super(runtime, firstMs);
    this.#runtime = runtime;
    this.#pausesMs = [...pausesMs];
  }

  protected run(): number {
    this.runsMs.push(this.#runtime.monotonic());
    if (this.#pausesMs.length === 0) this.stop();
    return this.#pausesMs.shift() ?? 1;
  }
}

function setUp(pausesMs: readonly number[], firstMs?: number) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('owner');
  return { world, runtime, task: new ScriptedTask(runtime, pausesMs, firstMs) };
}

it('runs within start, and then after the pause that each run returns, until a run stops it', async () => {
  const { world, task } = setUp([10, 50]);
  task.start();
  expect(task.runsMs).toEqual([0]);
  await world.run();
  expect(task.runsMs).toEqual([0, 10, 60]);
});

it('delays its first run on request', async () => {
  const { world, task } = setUp([10], 100);
  task.start();
  await world.run();
  expect(task.runsMs).toEqual([100, 110]);
});

it('cancels its next run when it is stopped', async () => {
  const { world, runtime, task } = setUp([10, 10, 10]);
  task.start();
  runtime.setTimer(15, () => task.stop());
  await world.run();
  expect(task.runsMs).toEqual([0, 10]);
});

it('does not keep the process alive', () => {
  const { runtime, task } = setUp([10]);
  const setTimer = vi.spyOn(runtime, 'setTimer');
  task.start();
  expect(setTimer).toHaveBeenCalledExactlyOnceWith(10, expect.any(Function), { keepAlive: false });
});
