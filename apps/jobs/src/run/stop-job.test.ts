import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import type { JobProcess } from './job-processes.ts';
import type { ProcessEntry, ProcessTable } from './process-table.ts';
import { stopJob } from './stop-job.ts';

interface FakeProcess {
  parent: number;
  start?: string;
  state?: ProcessEntry['state'];
  /** By default, SIGTERM ends it. */
  ignoresTerm?: boolean;
  isDenied?: boolean;
  isHidden?: boolean;
  /** In uninterruptible sleep, SIGSTOP has no effect yet. */
  isAsleep?: boolean;
  /** Runs just before a signal arrives. */
  before?(signal: NodeJS.Signals): void;
}

const [program, solver, helper, stranger] = [10, 11, 12, 99];
const graceMs = 10_000;

/** A machine with these processes and a stranger. Nothing happens until `start`. */
function machineWith(initial: Record<number, FakeProcess>, scanMs = 0) {
  const processes = new Map(Object.entries(initial).map(([pid, fake]) => [Number(pid), fake]));
  processes.set(stranger, { parent: 1 });
  const signals: string[] = [];
  let scannedMs = 0;
  const exit = (pid: number): void => {
    processes.delete(pid);
    for (const other of processes.values()) if (other.parent === pid) other.parent = 1;
  };
  const find = (pid: number): ProcessEntry | undefined => {
    const fake = processes.get(pid);
    if (fake === undefined || fake.isHidden) return undefined;
    return { pid, parent: fake.parent, start: fake.start ?? 'early', state: fake.state ?? 'running' };
  };
  const table: ProcessTable = {
    find,
    list() {
      scannedMs += scanMs;
      return [...processes.keys()].flatMap((pid) => find(pid) ?? []);
    },
    signal(pid, signal) {
      const fake = processes.get(pid);
      if (fake === undefined) return 'gone';
      if (fake.isDenied) return 'denied';
      if (signal === 0) return 'sent';
      fake.before?.(signal);
      signals.push(`${signal} ${pid}`);
      if (signal === 'SIGSTOP' && !fake.isAsleep) fake.state = 'stopped';
      if (signal === 'SIGCONT') fake.state = 'running';
      const isAsked = signal === 'SIGCONT' && signals.includes(`SIGTERM ${pid}`);
      if (signal === 'SIGKILL' || (isAsked && !fake.ignoresTerm)) exit(pid);
      return 'sent';
    },
  };
  const world = createVirtualWorld({ seed: 1 });
  const stop = { isOver: false, warnings: [] as string[], recorded: [] as readonly JobProcess[] };
  return {
    processes,
    exit,
    stop,
    signalsTo: (pid: number) => signals.filter((text) => text.endsWith(` ${pid}`)).map((text) => text.split(' ')[0]),
    run: (forMs = 1_000) => world.run({ forMs }),
    start(mode: 'stop' | 'kill', recorded: readonly JobProcess[] = [{ pid: program, isProgram: true }]): void {
      const idle = world.runtime('run');
      const runtime = Object.create(idle, { monotonic: { value: () => idle.monotonic() + scannedMs } }) as typeof idle;
      const how = { runtime, kills: mode === 'kill', graceMs, table };
      const record = (all: readonly JobProcess[]): void => {
        stop.recorded = all;
      };
      void stopJob(recorded, { ...how, record, warn: (text) => stop.warnings.push(text) }).then(() => {
        stop.isOver = true;
      });
    },
  };
}

const request = ['SIGSTOP', 'SIGTERM', 'SIGCONT'];

it('signals the descendants once, after the program has exited, and waits for them without a limit', async () => {
  const machine = machineWith({
    [program]: { parent: 1, ignoresTerm: true },
    [solver]: { parent: program, ignoresTerm: true },
    [helper]: { parent: solver },
  });
  machine.start('stop');
  await machine.run(3 * graceMs);
  expect([program, solver, helper].map(machine.signalsTo)).toEqual([request, [], []]);
  machine.exit(program);
  await machine.run(3 * graceMs);
  expect([solver, helper, stranger].map(machine.signalsTo)).toEqual([request, request, []]);
  expect(machine.stop.isOver).toBe(false);
  machine.exit(solver);
  await machine.run();
  expect(machine.stop.isOver).toBe(true);
});

it('continues the stopped descendants, so that the launcher can checkpoint them', async () => {
  const machine = machineWith({
    [program]: { parent: 1, ignoresTerm: true, state: 'stopped' },
    [solver]: { parent: program, state: 'stopped' },
  });
  machine.start('stop');
  await machine.run();
  expect([program, solver].map(machine.signalsTo)).toEqual([request, ['SIGCONT']]);
});

it('leaves the survivors their grace period on a machine whose scans are slow', async () => {
  const machine = machineWith({ [program]: { parent: 1 }, [solver]: { parent: program } }, graceMs / 15);
  machine.start('kill');
  await machine.run(2 * graceMs);
  expect(machine.signalsTo(solver)).toEqual(request);
});

it('kills all processes after the grace period, and not before', async () => {
  const machine = machineWith({ [program]: { parent: 1, ignoresTerm: true }, [solver]: { parent: program } });
  machine.start('kill');
  await machine.run(graceMs);
  expect(machine.processes.size).toBe(3);
  await machine.run(100);
  expect([...machine.processes.keys()]).toEqual([stranger]);
  expect(machine.stop.isOver).toBe(true);
});

it.each(['stop', 'kill'] as const)('%s finds a child that is forked just before the signal', async (mode) => {
  const machine = machineWith({ [program]: { parent: 1, ignoresTerm: mode === 'kill' } });
  const launcher = machine.processes.get(program)!;
  let nextPid = 100;
  launcher.before = () => {
    if (launcher.state !== 'stopped') machine.processes.set(nextPid++, { parent: program });
  };
  machine.start(mode);
  await machine.run(2 * graceMs);
  expect(nextPid).toBeGreaterThan(100);
  expect([...machine.processes.keys()]).toEqual([stranger]);
});

it('waits until a process has stopped, since it can fork until then', async () => {
  const machine = machineWith({ [program]: { parent: 1, isAsleep: true } });
  machine.start('stop');
  await machine.run(30);
  machine.processes.set(solver, { parent: program });
  machine.processes.get(program)!.state = 'stopped';
  await machine.run();
  expect([[...machine.processes.keys()], machine.stop.isOver]).toEqual([[stranger], true]);
});

it('asks a process that never stops only once, and then kills it', async () => {
  const machine = machineWith({ [program]: { parent: 1, isAsleep: true, ignoresTerm: true } });
  machine.start('kill');
  await machine.run(2 * graceMs);
  expect(machine.signalsTo(program).filter((name) => name !== 'SIGSTOP')).toEqual(['SIGTERM', 'SIGCONT', 'SIGKILL']);
});

it('leaves a new child to its parent, which may be writing a checkpoint, until that parent exits', async () => {
  const machine = machineWith({ [program]: { parent: 1 }, [solver]: { parent: program, ignoresTerm: true } });
  machine.start('stop');
  await machine.run();
  machine.processes.set(helper, { parent: solver });
  await machine.run();
  expect(machine.signalsTo(helper)).toEqual([]);
  machine.exit(solver);
  await machine.run();
  expect([machine.signalsTo(helper), machine.stop.isOver]).toEqual([request, true]);
});

it('never signals a process that has reused an id, or its children', async () => {
  const machine = machineWith({ [program]: { parent: 1, ignoresTerm: true }, [solver]: { parent: program } });
  machine.start('kill');
  await machine.run();
  machine.processes.set(solver, { parent: 1, start: 'late' }).set(helper, { parent: solver });
  await machine.run(2 * graceMs);
  expect([machine.signalsTo(solver), machine.signalsTo(helper), machine.stop.isOver]).toEqual([[], [], true]);
});

it('checks the start time again before each signal', async () => {
  const machine = machineWith({
    [program]: { parent: 1 },
    [solver]: { parent: program },
    [helper]: { parent: program },
  });
  machine.processes.get(solver)!.before = () => void machine.processes.set(helper, { parent: 1, start: 'late' });
  machine.start('stop');
  await machine.run();
  expect([machine.signalsTo(helper), machine.stop.isOver]).toEqual([[], true]);
});

it('counts a zombie as ended, and wakes a suspended process', async () => {
  const machine = machineWith({
    [program]: { parent: 1 },
    [solver]: { parent: program, state: 'stopped' },
    [helper]: { parent: program, ignoresTerm: true },
  });
  machine.start('stop');
  await machine.run();
  machine.processes.get(helper)!.state = 'zombie';
  await machine.run();
  expect([machine.processes.has(solver), machine.stop.isOver]).toEqual([false, true]);
});

it.each(['isDenied', 'isHidden'] as const)('warns once about a process that %s, and waits for it', async (obstacle) => {
  const machine = machineWith({ [program]: { parent: 1, ignoresTerm: true }, [solver]: { parent: program } });
  machine.start('kill');
  await machine.run();
  machine.processes.get(solver)![obstacle] = true;
  await machine.run(2 * graceMs);
  expect([...machine.processes.keys()]).toEqual([solver, stranger]);
  expect(machine.stop).toMatchObject({ isOver: false, warnings: [expect.stringContaining(`process ${solver} `)] });
  machine.exit(solver);
  await machine.run();
  expect(machine.stop.isOver).toBe(true);
});

it('stops the program even if the table shows nothing', async () => {
  const machine = machineWith({ [program]: { parent: 1, isHidden: true, ignoresTerm: true } });
  machine.start('kill');
  await machine.run(2 * graceMs);
  expect([machine.signalsTo(program), machine.stop.isOver]).toEqual([[...request, 'SIGSTOP', 'SIGKILL'], true]);
});

it('continues from the record of another stop, without a second SIGTERM', async () => {
  const first = machineWith({ [program]: { parent: 1 }, [solver]: { parent: program, ignoresTerm: true } });
  first.start('kill');
  await first.run();
  const second = machineWith({ [solver]: { parent: 1, state: 'stopped' } });
  second.start('kill', first.stop.recorded);
  await second.run(2 * graceMs);
  expect(second.signalsTo(solver)).toEqual(['SIGCONT', 'SIGSTOP', 'SIGKILL']);
});
