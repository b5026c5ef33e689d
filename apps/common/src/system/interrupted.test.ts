import { createVirtualWorld } from '@lic/testkit';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { setSignalListenersAside } from '../testing/own-signals.ts';
import { duplicate, graceMs, untilInterrupted } from './interrupted.ts';

beforeEach(setSignalListenersAside);
afterEach(() => void vi.restoreAllMocks());

/** A command that never stops by itself. */
function hangingCommand(isForwarding?: () => boolean) {
  const world = createVirtualWorld({ seed: 1 });
  const ends: unknown[] = [];
  vi.spyOn(process, 'once').mockReturnThis();
  vi.spyOn(process, 'exit').mockImplementation((code) => ends.push(code) as never);
  const beforeForcedExit = (): void => void ends.push('cleanup');
  const wait = async (forMs: number): Promise<readonly unknown[]> => {
    await world.run({ forMs });
    return ends;
  };
  const send = (signal: NodeJS.Signals, waitMs = graceMs) => {
    process.emit(signal, signal);
    return wait(waitMs);
  };
  return { ...untilInterrupted({ runtime: world.runtime('lic'), isForwarding, beforeForcedExit }), send, wait };
}

it.each([
  ['SIGINT', 'SIGINT', 130],
  ['SIGINT', 'SIGTERM', 143],
  ['SIGTERM', 'SIGINT', 130],
  ['SIGTERM', 'SIGTERM', 143],
] as const)('asks a command to stop at %s, and ends it at %s', async (first, second, code) => {
  using command = hangingCommand();
  expect(await command.send(first, duplicate.graceMs)).toEqual([]);
  expect([await command.first, command.signal.aborted, command.second.aborted]).toEqual([first, true, false]);
  expect(await command.send(second)).toEqual(['cleanup', code]);
  expect(command.second.aborted).toBe(true);
});

it('leaves time for a graceful stop if one request arrives as two signals', async () => {
  using command = hangingCommand();
  await command.send('SIGTERM', 1);
  expect(await command.send('SIGTERM')).toEqual([]);
  expect(await command.wait(duplicate.graceMs)).toEqual(['cleanup', 143]);
});

it('ends a command that forwards signals only by a signal after its program has exited', async () => {
  let isRunning = true;
  using command = hangingCommand(() => isRunning);
  await command.send('SIGINT');
  await command.send('SIGINT', 1);
  isRunning = false;
  expect(await command.wait(duplicate.graceMs)).toEqual([]);
  expect(await command.send('SIGINT')).toEqual(['cleanup', 130]);
});
