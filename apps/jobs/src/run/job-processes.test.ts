import { expect, it } from 'vitest';
import { liveProcesses, signalProcess } from './job-processes.ts';
import type { ProcessEntry, ProcessTable } from './process-table.ts';

const entry = (pid: number, parent: number, rest: Partial<ProcessEntry> = {}): ProcessEntry => ({
  pid,
  parent,
  start: 'early',
  state: 'running',
  ...rest,
});

const tableOf = (shown: readonly ProcessEntry[], hidden: readonly number[] = []): ProcessTable => ({
  list: () => shown,
  find: (id) => shown.find(({ pid }) => pid === id),
  signal: (id) => (hidden.includes(id) || shown.some(({ pid }) => pid === id) ? 'sent' : 'gone'),
});

const program = { pid: 10, start: 'early' };

it("does not adopt the children of a hidden process, whose id may be another process's by now", () => {
  expect(liveProcesses([program], tableOf([entry(11, 10)], [10]))).toMatchObject([program]);
});

it('adds new children except zombies, and keeps what is known of the others', () => {
  const solver = { pid: 11, start: 'early', isAsked: true };
  const table = tableOf([entry(10, 1), entry(11, 10), entry(12, 10, { state: 'zombie' }), entry(13, 11)]);
  expect(liveProcesses([program, solver], table)).toMatchObject([program, solver, { pid: 13, start: 'early' }]);
});

it.each([
  ['still runs', tableOf([entry(10, 1)]), 'sent'],
  ['has exited', tableOf([]), 'gone'],
  ['has left its id to another', tableOf([entry(10, 1, { start: 'late' })]), 'gone'],
  ['is hidden', tableOf([], [10]), 'denied'],
])('tells what became of a signal to a process that %s', (_, table, outcome) => {
  expect(signalProcess(program, 'SIGTERM', table)).toBe(outcome);
});
