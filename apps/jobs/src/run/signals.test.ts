import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { setSignalListenersAside } from '@lic/common/src/testing/own-signals.ts';
import { runtime } from '@lic/runtime';
import { createVirtualWorld } from '@lic/testkit';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import type { ProgramEnd } from './program.ts';
import { SignalRelay } from './signals.ts';

beforeEach(setSignalListenersAside);

const fakeProgram = (ended: Promise<ProgramEnd> = new Promise(() => {})) => ({
  signal: vi.fn(),
  relay: vi.fn(async () => {}),
  withhold: vi.fn(),
  ended,
});

const jobOf = <Started>(program: Started, isPaused = false) => ({
  program,
  control: { suspend: vi.fn(), resume: vi.fn(), allowExit: vi.fn(), isPaused },
});

it('aborts waiting before the program starts, and loses no signal during its start', async () => {
  using relay = new SignalRelay();
  process.emit('SIGUSR1', 'SIGUSR1');
  expect(relay.ended.aborted).toBe(false);
  process.emit('SIGTERM', 'SIGTERM');
  expect([relay.ended.aborted, relay.ended.reason]).toEqual([true, 'SIGTERM']);
  const program = fakeProgram();
  const started = relay.passTo(Promise.resolve(jobOf(program)));
  process.emit('SIGUSR2', 'SIGUSR2');
  await started;
  await vi.waitFor(() => expect(program.relay.mock.calls).toEqual([['SIGUSR2']]));
  expect(program.signal.mock.calls).toEqual([['SIGTERM']]);
});

it('keeps waiting after a hang-up under nohup', () => {
  vi.stubEnv('_', '/usr/bin/nohup');
  onTestFinished(() => void vi.unstubAllEnvs());
  using relay = new SignalRelay();
  process.emit('SIGHUP', 'SIGHUP');
  expect(relay.ended.aborted).toBe(false);
});

it('cancels its first request before it stops, and repeats it afterwards', async () => {
  const steps: string[] = [];
  using _ = vi.spyOn(process, 'kill').mockImplementation((_pid, signal) => {
    steps.push(String(signal));
    return true;
  });
  const world = createVirtualWorld({ seed: 1 });
  using relay = new SignalRelay(world.runtime('run'));
  const outcome = relay.request(async (signal) => {
    if (steps.length > 0) return 'granted';
    await once(signal, 'abort');
    steps.push('cancelled');
    throw new Error('aborted');
  });
  process.emit('SIGTSTP', 'SIGTSTP');
  await setImmediate();
  await world.run({ forMs: 1_000 });
  expect([await outcome, steps]).toEqual(['granted', ['cancelled', 'SIGSTOP']]);
});

it('stops immediately at SIGTSTP without a request or a program', async () => {
  using kill = vi.spyOn(process, 'kill').mockReturnValue(true);
  using _ = new SignalRelay();
  process.emit('SIGTSTP', 'SIGTSTP');
  await setImmediate();
  expect(kill.mock.calls).toEqual([[process.pid, 'SIGSTOP']]);
});

it('begins no suspension if SIGCONT has come before SIGTSTP was relayed', async () => {
  using relay = new SignalRelay();
  const { control } = await relay.passTo(Promise.resolve(jobOf(fakeProgram())));
  process.emit('SIGTSTP', 'SIGTSTP');
  process.emit('SIGCONT', 'SIGCONT');
  await setImmediate();
  expect(control.suspend).not.toHaveBeenCalled();
  process.emit('SIGTSTP', 'SIGTSTP');
  await setImmediate();
  expect(control.suspend).toHaveBeenCalledOnce();
});

it('begins one suspension, after the program has got SIGTSTP, whichever signals come meanwhile', async () => {
  using relay = new SignalRelay();
  let deliver = (): void => {};
  const delivered = new Promise<void>((resolve) => (deliver = resolve));
  const { control } = await relay.passTo(Promise.resolve(jobOf({ ...fakeProgram(), relay: () => delivered })));
  process.emit('SIGTSTP', 'SIGTSTP');
  process.emit('SIGWINCH', 'SIGWINCH');
  await setImmediate();
  expect(control.suspend).not.toHaveBeenCalled();
  deliver();
  await setImmediate();
  expect(control.suspend).toHaveBeenCalledOnce();
});

it('withholds SIGCONT from a paused program, but lets it act on SIGTERM', async () => {
  using relay = new SignalRelay();
  const { program, control } = await relay.passTo(Promise.resolve(jobOf(fakeProgram(), true)));
  process.emit('SIGCONT', 'SIGCONT');
  process.emit('SIGTERM', 'SIGTERM');
  await setImmediate();
  expect([program.withhold.mock.calls, program.relay.mock.calls]).toEqual([[['SIGCONT']], [['SIGTERM']]]);
  expect(control.allowExit).toHaveBeenCalledOnce();
});

it('leaves a SIGTERM during the start to the program, which gets it once', async () => {
  using relay = new SignalRelay();
  const program = fakeProgram();
  const started = relay.passTo(Promise.resolve(jobOf(program)));
  process.emit('SIGTERM', 'SIGTERM');
  await started;
  await setImmediate();
  expect([program.relay.mock.calls, program.signal.mock.calls]).toEqual([[['SIGTERM']], []]);
  expect([relay.ended.aborted, relay.wasInterrupted]).toEqual([false, false]);
});

it('forwards every signal while the program runs, and forces an exit only after that', async () => {
  const setTimer = vi.fn(() => ({ cancel() {} }));
  using relay = new SignalRelay({ ...runtime, setTimer });
  let end = (_: ProgramEnd): void => {};
  const program = fakeProgram(new Promise((resolve) => (end = resolve)));
  await relay.passTo(Promise.resolve(jobOf(program)));
  for (let sent = 0; sent < 3; sent++) process.emit('SIGTERM', 'SIGTERM');
  await setImmediate();
  expect(program.relay).toHaveBeenCalledTimes(3);
  expect(setTimer).not.toHaveBeenCalled();
  end({ code: 0, signal: null });
  await program.ended;
  process.emit('SIGTERM', 'SIGTERM');
  expect(setTimer).toHaveBeenCalledOnce();
});
