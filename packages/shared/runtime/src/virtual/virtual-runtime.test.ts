import { describe, expect, it } from 'vitest';
import { createVirtualWorld } from './virtual-world.ts';

describe('a busy process', () => {
  it('delays its timers and incoming events in order, while time continues for others', async () => {
    const world = createVirtualWorld({ seed: 1 });
    const [busy, idle] = [world.runtime('busy'), world.runtime('idle')];
    const seen: string[] = [];
    const see = (what: string): void => void seen.push(`${what} at ${world.nowMs}`);
    busy.setTimer(10, () => busy.work(50));
    busy.setTimer(20, () => {
      see('timer');
      busy.work(5);
    });
    world.schedule(15, () => busy.deliver(() => see('frame')));
    idle.setTimer(20, () => see('timer of another'));
    await world.run();
    expect(seen).toEqual(['timer of another at 20', 'frame at 60', 'timer at 60']);
    expect(busy.workLeftMs).toBe(5);
  });

  it('sees by its own clocks how long it has worked, and counts timers from there', async () => {
    const world = createVirtualWorld({ seed: 1 });
    const fast = world.runtime('fast', { drift: 0.25 });
    let firedAtMs = -1;
    fast.setTimer(0, () => {
      fast.work(100);
      expect(fast.monotonic()).toBeCloseTo(125);
      fast.setTimer(125, () => {
        firedAtMs = world.nowMs;
      });
    });
    await world.run();
    expect(firedAtMs).toBeCloseTo(200);
  });

  it('keeps pending events over a pause, and drops them when it is killed', async () => {
    const world = createVirtualWorld({ seed: 1 });
    const busy = world.runtime('busy');
    const seen: string[] = [];
    busy.work(10);
    for (const what of ['first', 'second']) busy.deliver(() => void seen.push(`${what} at ${world.nowMs}`));
    world.schedule(5, () => busy.pause());
    world.schedule(6, () => busy.deliver(() => void seen.push(`third at ${world.nowMs}`)));
    world.schedule(30, () => busy.resume());
    await world.run();
    expect(seen).toEqual(['first at 30', 'second at 30', 'third at 30']);
    busy.work(10);
    busy.deliver(() => void seen.push('never'));
    busy.kill();
    await world.run();
    expect(seen).toHaveLength(3);
  });
});
