import { runtime } from '@lic/runtime';
import { beforeEach, expect, it, vi } from 'vitest';
import { setSignalListenersAside } from '../../testing/own-signals.ts';
import { SignalRelay } from './signals.ts';

beforeEach(setSignalListenersAside);

it('aborts waiting before the program starts, and loses no signal during its start', () => {
  using relay = new SignalRelay();
  process.emit('SIGUSR1', 'SIGUSR1');
  expect(relay.ended.aborted).toBe(false);
  process.emit('SIGTERM', 'SIGTERM');
  expect([relay.ended.aborted, relay.ended.reason]).toEqual([true, 'SIGTERM']);
  const passed: string[] = [];
  relay.passTo({ signal: (signal) => void passed.push(signal), ended: new Promise(() => {}) });
  process.emit('SIGUSR1', 'SIGUSR1');
  expect(passed).toEqual(['SIGTERM', 'SIGUSR1']);
});

it('forwards every signal while the program runs, and forces an exit only after that', async () => {
  using setTimer = vi.spyOn(runtime, 'setTimer').mockReturnValue({ cancel() {} });
  using relay = new SignalRelay();
  const program = { signal: vi.fn(), ended: Promise.resolve({ code: 0, signal: null }) };
  relay.passTo(program);
  for (let sent = 0; sent < 3; sent++) process.emit('SIGTERM', 'SIGTERM');
  expect(program.signal).toHaveBeenCalledTimes(3);
  expect(setTimer).not.toHaveBeenCalled();
  await program.ended;
  process.emit('SIGTERM', 'SIGTERM');
  expect(setTimer).toHaveBeenCalledOnce();
});
