import { expect, it } from 'vitest';
import { runningProcess } from './running-process.ts';

it.each([
  ['S', { startTicks: '4711' }],
  ['T', { startTicks: '4711' }],
  ['Z', undefined],
  ['X', undefined],
])('reads the state %s from /proc, whatever the name of the program', (state, expected) => {
  const stat = `7 (a) Z (b) ${state} ${'0 '.repeat(18)}4711 0\n`;
  expect(runningProcess(7, { platform: 'linux', readText: () => stat, kill: () => true })).toEqual(expected);
});

it.each([
  [undefined, {}],
  ['EPERM', {}],
  ['ESRCH', undefined],
])('sends signal 0 if /proc does not show the process, and gets the error %s', (code, expected) => {
  const kill = (): void => {
    if (code !== undefined) throw Object.assign(new Error(code), { code });
  };
  expect(runningProcess(7, { platform: 'linux', readText: () => undefined, kill })).toEqual(expected);
});

it('ignores /proc on Windows, where Wine shows a process of Linux with the same id', () => {
  const kill = (): never => {
    throw Object.assign(new Error('ESRCH'), { code: 'ESRCH' });
  };
  const stat = `7 (other) S ${'0 '.repeat(18)}4711 0\n`;
  expect(runningProcess(7, { platform: 'win32', readText: () => stat, kill })).toBeUndefined();
});
