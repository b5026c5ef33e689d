import type { LogEntry, Runtime } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { Applier } from './applier.ts';
import { ListMachine } from './in-memory/list-machine.ts';

/** A clock that advances by `stepMs` with each read, and timers that the test fires. */
function slowRuntime(stepMs: number): Runtime & { readonly timers: (() => void)[] } {
  let now = 0;
  const timers: (() => void)[] = [];
  return {
    timers,
    now: () => now,
    monotonic: () => {
      now += stepMs;
      return now;
    },
    setTimer: (_, callback) => {
      timers.push(callback);
      return { cancel: () => {} };
    },
    random: (count) => new Uint8Array(count),
  };
}

function setUp(machine = new ListMachine(), stepMs = 1) {
  const runtime = slowRuntime(stepMs);
  const told: string[] = [];
  const applier = new Applier(machine, runtime, {
    onResult: (entry, result) => told.push(`${entry.index}=${result}`),
    onOwnEntry: (entry) => told.push(`own ${entry.index}`),
    onApplied: (index) => told.push(`at ${index}`),
    onRefused: (why) => told.push(why),
    onGap: (what) => told.push(what),
  });
  return { machine, runtime, told, applier };
}

const command = (index: number, text: string): LogEntry => ({
  index,
  term: 1,
  kind: 'command',
  data: Buffer.from(text),
});

describe('applying', () => {
  it('yields to other work during a long run of commands', () => {
    const { machine, runtime, applier } = setUp();
    applier.add(Array.from({ length: 10_000 }, (_, at) => command(at + 1, 'x')));
    applier.run();
    let turns = 1;
    for (let next = runtime.timers.shift(); next !== undefined; next = runtime.timers.shift()) {
      turns += 1;
      next();
    }
    expect(machine.list.length).toBe(10_000);
    expect(turns).toBeGreaterThan(10);
  });

  it.each(['a', 'slow:a'])('yields after the single command %s, if that has used up the time slice', async (text) => {
    const { runtime, applier } = setUp(new ListMachine(), 50);
    applier.add([command(1, text), command(2, 'b')]);
    applier.run();
    await Promise.resolve();
    await Promise.resolve();
    expect(applier.index).toBe(1);
    runtime.timers.shift()?.();
    expect([applier.index, runtime.timers]).toEqual([2, []]);
  });

  it('waits for the preparation of one command before it prepares the next', async () => {
    const { told, applier } = setUp();
    applier.add([command(1, 'a'), command(2, 'slow:b'), command(3, 'c')]);
    applier.run();
    expect(told).toEqual(['1=1', 'at 1']);
    applier.add([command(4, 'd')]);
    applier.run();
    expect(told.length).toBe(2);
    await Promise.resolve();
    await Promise.resolve();
    expect(told).toEqual(['1=1', 'at 1', '2=2', 'at 2', '3=3', '4=4', 'at 4']);
  });

  it('reports consensus entries immediately, so that a leader becomes active before later entries', () => {
    const { told, applier } = setUp();
    applier.add([{ index: 1, term: 1, kind: 'noop', data: new Uint8Array(0) }, command(2, 'a')]);
    applier.run();
    expect(told).toEqual(['own 1', '2=1', 'at 2']);
  });

  it('stops permanently at a command that cannot be prepared, or that breaks the state machine', async () => {
    const refusing = new ListMachine();
    refusing.refuses = 'b';
    const { machine, told, applier } = setUp(refusing);
    applier.add([command(1, 'a'), command(2, 'b'), command(3, 'c')]);
    applier.run();
    await Promise.resolve();
    await Promise.resolve();
    applier.run();
    expect(machine.list).toEqual(['a']);
    expect(told.at(-1)).toMatch(/entry 2 can't be prepared/);
    const broken = setUp();
    broken.machine.apply = () => {
      throw new Error('broken');
    };
    broken.applier.add([command(1, 'a')]);
    broken.applier.run();
    expect(broken.told).toEqual(["entry 1 can't be applied: broken"]);
  });

  it('restores a snapshot in order, and skips the entries that it includes', async () => {
    const { told, applier } = setUp();
    applier.add([command(1, 'a')]);
    applier.add(() => Promise.resolve(3));
    applier.add([command(2, 'b'), command(3, 'c'), command(4, 'd')]);
    applier.run();
    expect(told).toEqual(['1=1', 'at 1']);
    expect(applier.isRestoring).toBe(true);
    await Promise.resolve();
    await Promise.resolve();
    expect(told).toEqual(['1=1', 'at 1', 'at 3', '4=2', 'at 4']);
  });

  it('stops permanently at a missing entry', () => {
    const { told, applier } = setUp();
    applier.add([command(1, 'a'), command(3, 'c')]);
    applier.run();
    applier.add([command(2, 'b')]);
    applier.run();
    expect(told).toEqual(['1=1', expect.stringContaining('entry 3 cannot be applied after entry 1')]);
  });

  it('resumes where it was suspended, and prepares unapplied commands again', async () => {
    const { told, applier } = setUp();
    applier.add([command(1, 'a'), command(2, 'slow:b'), command(3, 'c')]);
    applier.run();
    applier.suspend();
    await Promise.resolve();
    await Promise.resolve();
    applier.run();
    expect(told).toEqual(['1=1', 'at 1']);
    applier.resume();
    await Promise.resolve();
    await Promise.resolve();
    expect(told).toEqual(['1=1', 'at 1', '2=2', 'at 2', '3=3', 'at 3']);
  });
});
