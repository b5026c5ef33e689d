import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parseStat } from '../internal/running-process.ts';
import { processes } from './processes.ts';

const stateOf = (id: number) => readFileSync(`/proc/${id}/stat`, 'utf8').split(') ')[1]?.[0];

function start(script: string) {
  const child = spawn('sh', ['-c', script], { stdio: ['ignore', 'pipe', 'ignore'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}

describe.skipIf(process.platform !== 'linux')('the processes of this machine (needs Linux)', () => {
  test('this process is named with the same value each time, and has not ended', () => {
    expect(processes.self()).toEqual({ machine: expect.stringMatching(/^[\w-]{43}$/), id: process.pid });
    expect(processes.self()).toEqual(processes.self());
    expect(processes.hasEnded(process.pid)).toBe(false);
  });

  test('a stopped process has not ended, and a killed one has', async () => {
    const child = start('exec sleep 600');
    child.kill('SIGSTOP');
    await expect.poll(() => stateOf(child.pid!)).toBe('T');
    expect(processes.hasEnded(child.pid!)).toBe(false);
    child.kill('SIGKILL');
    await once(child, 'exit');
    expect(processes.hasEnded(child.pid!)).toBe(true);
  });

  test('a zombie has ended', async () => {
    const parent = start('sleep 600 & echo $!; exec sleep 600');
    const id = Number(String((await once(parent.stdout, 'data'))[0]));
    // Unlike the shell, the program that replaces it reaps no child.
    await expect.poll(() => readFileSync(`/proc/${parent.pid}/comm`, 'utf8')).toBe('sleep\n');
    process.kill(id, 'SIGKILL');
    await expect.poll(() => stateOf(id)).toBe('Z');
    expect(processes.hasEnded(id)).toBe(true);
  });

  test.each([0, -1, -4_000_000, 1.5, 2 ** 31, Number.NaN])('%d is no process that has ended', (id) => {
    expect(processes.hasEnded(id)).toBe(false);
  });
});

test.each([
  ['product', 'Z', 1, true],
  ['product', 'Z', 3, false],
  ['a) Z 1 (b', 'S', 1, false],
  ['worker', 'X', 1, true],
])('the process %j in the state %s with %d threads is a zombie: %s', (name, state, threads, isZombie) => {
  expect(parseStat(`71 (${name}) ${state} 1 71 71 0 -1 4227084 92 0 0 0 0 0 0 0 20 0 ${threads} 0 5 0`).isZombie).toBe(
    isZombie,
  );
});
