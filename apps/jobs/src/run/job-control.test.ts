import type { SeatRequest } from '@lic/common/src/command-line/seat-options.ts';
import { sleep } from '@lic/runtime/internal/async';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { newBookingKey } from '../seats/booking-source.ts';
import type { HeldSeats, SeatEvent } from '../seats/held-seats.ts';
import type { SeatSource } from '../seats/seat-source.ts';
import { exitMs, JobControl, returnMsMax } from './job-control.ts';
import type { ProcessEntry, ProcessTable } from './process-table.ts';
import { rebookingMark, rebookingMsMax } from './rebooking.ts';
import { SeatSupervisor, type SeatSupervisorParts } from './seat-supervisor.ts';
import { stragglerMs } from './suspension-rules.ts';

const [program, rank, helper] = [10, 11, 12];
const leaseMs = 60_000;
const hourMs = 3_600_000;

type Mode = 'free' | 'full' | 'overflowing' | 'silent' | 'excluding';

interface JobOptions extends Partial<Pick<SeatSupervisorParts, 'wanted' | 'queuesJointly' | 'mark' | 'drawsFrom'>> {
  readonly isInForeground?: boolean;
  readonly isNeverPaused?: boolean;
}

/** A program with a rank and a nested watchdog, under seats of servers whose `mode` the test sets. */
function jobWith({ isInForeground = false, isNeverPaused = false, ...options }: JobOptions = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('run');
  const states = new Map<number, ProcessEntry['state']>([program, rank, helper].map((pid) => [pid, 'running']));
  const hidden = new Set<number>();
  const find = (pid: number): ProcessEntry | undefined => {
    const state = hidden.has(pid) ? undefined : states.get(pid);
    return state && { pid, parent: pid === program ? 1 : program, start: 'early', state };
  };
  const denied = new Set<number>();
  const table: ProcessTable = {
    find,
    list: () => [...states.keys()].flatMap((pid) => find(pid) ?? []),
    signal(pid, signal) {
      if (!states.has(pid)) return 'gone';
      if (denied.has(pid)) return 'denied';
      if (signal !== 0) states.set(pid, signal === 'SIGSTOP' ? 'stopped' : 'running');
      return 'sent';
    },
  };
  const servers = { mode: 'free' as Mode, held: 0, requests: [] as SeatRequest[] };
  let tell = (_: SeatEvent): void => {};
  const seatsFor = ({ features }: SeatRequest): HeldSeats => {
    let isHeld = true;
    servers.held += features.length;
    return {
      grants: features.map((feature) => ({ id: feature, feature, version: '1', count: 2, since: '', leaseMs })),
      deferAcknowledgement() {},
      listen(listener) {
        tell = listener;
      },
      async giveBack() {
        if (servers.mode === 'silent') await sleep(runtime, 2_000);
        if (isHeld) servers.held -= features.length;
        isHeld = false;
      },
    };
  };
  const take: SeatSource['take'] = async (request, { signal, onQueued }) => {
    servers.requests.push(request);
    const untilMs = runtime.monotonic() + (request.waitMs ?? 0);
    const refusal = { granted: false, message: 'refused' } as const;
    if (servers.mode === 'silent') return sleep(runtime, 10_000).then(() => ({ ...refusal, code: 'NO_SERVER' }));
    if (servers.mode === 'excluding') return { ...refusal, code: 'EXCLUDED', feature: 'solver' };
    if (servers.mode === 'overflowing') return { ...refusal, code: 'QUEUE_FULL', feature: 'solver' };
    if (servers.mode === 'full') onQueued({ position: 1 });
    while (servers.mode === 'full') {
      if (runtime.monotonic() >= untilMs) return { ...refusal, code: 'WAIT_OVER', feature: 'solver' };
      await sleep(runtime, 1_000, { signal });
      signal.throwIfAborted();
    }
    return seatsFor(request);
  };
  const seen = { stops: 0, warnings: [] as string[], lost: [] as string[] };
  const control = new JobControl(program, {
    runtime,
    table,
    isHelper: (pid) => pid === helper,
    isInForeground: () => isInForeground,
    stopSelf: () => void seen.stops++,
  });
  const { wanted = { features: ['solver'], count: 2 } } = options;
  const parts: SeatSupervisorParts = {
    ...options,
    runtime,
    wanted,
    source: { take, [Symbol.asyncDispose]: async () => {} },
    job: isNeverPaused ? undefined : control,
    warn: (text) => void seen.warnings.push(text),
    note() {},
    lost: (text) => void seen.lost.push(text),
  };
  control.attach(new SeatSupervisor(parts, seatsFor(wanted)));
  const run = (forMs: number) => world.run({ forMs });
  return {
    control,
    states,
    hidden,
    denied,
    servers,
    seen,
    run,
    tell: (event: SeatEvent) => tell(event),
    running: () => [program, rank].filter((pid) => states.get(pid) === 'running'),
    /** SIGTSTP, which stops these processes. */
    async suspend(stopped = [program, rank]): Promise<void> {
      for (const pid of stopped) states.set(pid, 'stopped');
      control.suspend();
      await run(100);
    },
    /** SIGCONT to the whole group. */
    resume(): void {
      for (const pid of states.keys()) states.set(pid, 'running');
      control.resume();
    },
  };
}

/** A job that was resumed after the servers had changed to this mode. */
async function resumedJob(mode: Mode, options?: JobOptions) {
  const job = jobWith(options);
  await job.suspend();
  job.servers.mode = mode;
  job.resume();
  return job;
}

it('returns the seat of a job that has stopped, and takes it again without a message', async () => {
  const job = jobWith();
  await job.suspend();
  expect([job.servers.held, job.seen.stops]).toEqual([0, 1]);
  job.resume();
  expect([job.running(), job.states.get(helper)]).toEqual([[], 'running']);
  await job.run(1);
  expect([job.running(), job.servers.held, job.seen.warnings]).toEqual([[program, rank], 1, []]);
});

it.each([
  ['the program', [rank]],
  ['a descendant', [program]],
])('keeps the seat for as long as %s runs', async (_, stopped) => {
  const job = jobWith();
  await job.suspend(stopped);
  await job.run(2 * leaseMs);
  expect([job.servers.held, job.seen.stops, job.running().length]).toEqual([1, 0, 1]);
  for (const pid of [program, rank]) job.states.set(pid, 'stopped');
  await job.run(2_000);
  expect([job.servers.held, job.seen.stops]).toEqual([0, 1]);
});

it('does not stop after a program that has saved its work and exited', async () => {
  const job = jobWith();
  await job.suspend([rank]);
  job.states.delete(program);
  await job.run(1_000);
  expect(job.seen.stops).toBe(0);
});

it('gives a terminal back by stopping the descendants that still run, and continues them later', async () => {
  const job = jobWith({ isInForeground: true, isNeverPaused: true });
  await job.suspend([program]);
  await job.run(stragglerMs - 200);
  expect([job.running(), job.servers.held]).toEqual([[rank], 1]);
  await job.run(1_000);
  expect([job.running(), job.servers.held, job.seen.stops]).toEqual([[], 0, 1]);
  job.control.resume();
  expect(job.running()).toEqual([program, rank]);
});

it.each([
  ['denied', rank],
  ['hidden', program],
] as const)('gives a terminal back, but not the seat, if a process is %s', async (kind, pid) => {
  const job = jobWith({ isInForeground: true });
  job[kind].add(pid);
  await job.suspend([program]);
  await job.run(3 * stragglerMs);
  expect([job.servers.held, job.seen.stops]).toEqual([1, 1]);
});

it("stops within Slurm's two seconds if no server answers", async () => {
  const job = jobWith();
  job.servers.mode = 'silent';
  await job.suspend();
  await job.run(returnMsMax);
  expect(job.seen.stops).toBe(1);
});

it.each(['with', 'without'])(
  'does not stop if the job is continued %s this process during the checkin',
  async (how) => {
    const job = jobWith();
    job.servers.mode = 'silent';
    await job.suspend();
    job.servers.mode = 'free';
    if (how === 'with') job.resume();
    else job.states.set(rank, 'running');
    await job.run(3_000);
    expect([job.seen.stops, job.servers.held, job.running()]).toEqual([0, 1, [program, rank]]);
  },
);

it.each([
  ['one and a half leases without --wait', 'full', undefined, 1.5 * leaseMs],
  ['one and a half leases with a short --wait', 'full', 1_000, 1.5 * leaseMs],
  ['a longer --wait', 'full', 5 * leaseMs, 5 * leaseMs],
  ['as long if the queue is full', 'overflowing', undefined, 1.5 * leaseMs],
  ['as long if no server answers', 'silent', undefined, 1.5 * leaseMs],
] as const)('pauses a resumed job for %s', async (_, mode, waitMs, untilMs) => {
  const job = await resumedJob(mode, { wanted: { features: ['solver'], count: 2, waitMs } });
  await job.run(untilMs - 1);
  expect([job.running(), job.seen.lost]).toEqual([[], []]);
  expect(job.seen.warnings).toEqual(['waiting for a seat of solver; the program is paused']);
  await job.run(11_000);
  expect([job.running(), job.seen.lost]).toEqual([[program, rank], [expect.stringContaining('no other seat')]]);
});

it('pauses a process again that the scheduler continues late, until the seat is free', async () => {
  const job = await resumedJob('full');
  job.states.set(rank, 'running');
  await job.run(50);
  expect(job.running()).toEqual([]);
  job.servers.mode = 'free';
  await job.run(1_000);
  expect([job.running(), job.servers.held]).toEqual([[program, rank], 1]);
});

it('does not wait after a denial that no queue can help', async () => {
  const job = await resumedJob('excluding');
  await job.run(1);
  expect(job.seen.lost).toHaveLength(1);
});

it('lets a resumed job run while it waits, if it is never paused', async () => {
  const job = await resumedJob('full', { isNeverPaused: true });
  await job.run(1_000);
  expect([job.running(), job.seen.warnings]).toEqual([[program, rank], ['waiting for a seat of solver']]);
});

it('leaves the queue when a paused job is suspended again', async () => {
  const job = await resumedJob('full');
  await job.suspend([]);
  job.servers.mode = 'free';
  await job.run(2 * leaseMs);
  expect([job.seen.stops, job.servers.held, job.running(), job.seen.lost]).toEqual([2, 0, [], []]);
});

it('begins the wait anew at SIGCONT', async () => {
  const job = await resumedJob('full');
  await job.run(leaseMs);
  job.resume();
  await job.run(1.4 * leaseMs);
  expect([job.running(), job.seen.lost]).toEqual([[], []]);
});

it('lets a paused job act on a request to exit, for a limited time', async () => {
  const job = await resumedJob('full');
  job.control.allowExit();
  await job.run(exitMs - 1);
  expect(job.running()).toEqual([program, rank]);
  await job.run(2);
  expect(job.running()).toEqual([]);
  job.states.delete(program);
  job.control.end();
  expect(job.running()).toEqual([rank]);
});

it.each([
  ['immediately after SIGSTOP and SIGCONT', true, []],
  ['only after one and a half leases otherwise', false, [program, rank]],
])('pauses a job whose seat has timed out %s', async (_, isResumed, runningAtFirst) => {
  const job = jobWith({ wanted: { features: ['solver'], count: 2, waitMs: hourMs } });
  job.servers.mode = 'full';
  if (isResumed) job.resume();
  job.tell({ event: 'ended', code: 'reclaimed' });
  expect(job.running()).toEqual(runningAtFirst);
  await job.run(2 * leaseMs);
  expect([job.running(), job.seen.lost]).toEqual([[], []]);
});

it.each([
  [false, [['solver'], ['mesher']]],
  [true, [['solver', 'mesher']]],
])('requests exactly the granted seats again (jointly: %s)', async (queuesJointly, features) => {
  const job = jobWith({ wanted: { features: ['solver', 'mesher'], count: 8, countMin: 1 }, queuesJointly });
  await job.suspend();
  job.resume();
  await job.run(1);
  expect(job.servers.requests).toMatchObject(features.map((one) => ({ features: one, count: 2, countMin: undefined })));
  expect([job.servers.held, job.running()]).toEqual([2, [program, rank]]);
});

it('never pauses a job that was not suspended, unless --wait is longer than one and a half leases', async () => {
  const job = jobWith();
  job.servers.mode = 'full';
  job.tell({ event: 'ended', code: 'reclaimed' });
  await job.run(1.5 * leaseMs + 100);
  expect(job.running()).toEqual([program, rank]);
  await job.run(2_000);
  expect(job.seen.lost).toHaveLength(1);
});

/** A suspended job under this many `lic book` commands, of which only the `lic run` inside has been resumed. */
async function bookedJob(depth: number) {
  const key = newBookingKey();
  const marks = Array.from({ length: depth }, (_, pid) => rebookingMark(key, pid));
  for (const mark of marks) onTestFinished(() => mark.clear());
  const bookings = marks.map((mark) => jobWith({ mark, isNeverPaused: true }));
  const inner = jobWith({ drawsFrom: key });
  for (const job of [inner, ...bookings]) await job.suspend();
  inner.resume();
  return { inner, bookings };
}

it.each(['free', 'full', 'excluding'] as const)(
  'requests a booked seat only after all its bookings have been requested (servers: %s)',
  async (mode) => {
    const { inner, bookings } = await bookedJob(2);
    for (const booking of bookings) {
      await inner.run(2_000);
      expect([inner.servers.requests, inner.running()]).toEqual([[], []]);
      booking.servers.mode = mode;
      booking.resume();
      await booking.run(1);
    }
    await inner.run(100);
    expect([inner.servers.held, inner.running()]).toEqual([1, [program, rank]]);
  },
);

it('waits only for a limited time for a booking that is never requested again', async () => {
  const { inner } = await bookedJob(1);
  await inner.run(rebookingMsMax - 1);
  expect(inner.servers.held).toBe(0);
  await inner.run(100);
  expect(inner.servers.held).toBe(1);
});
