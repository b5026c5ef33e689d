import { existsSync, symlinkSync } from 'node:fs';
import { runtime } from '@lic/runtime';
import { RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { describe, expect, it, vi } from 'vitest';
import { procTable, psTable } from './process-table.ts';
import { stopJob } from './stop-job.ts';

describe.for([
  ['/proc', procTable, '/proc/self'],
  ['ps', psTable, '/bin/ps'],
] as const)('the table from %s', ([, table, needed]) => {
  it('shows the parent, start time and state of a process with any name', async ({ skip }) => {
    skip(!existsSync(needed), `needs ${needed}`);
    await using folder = await TemporaryDirectory.make();
    const name = folder.at('a) Z 1 (\nb');
    symlinkSync('/bin/sh', name);
    // The parent suspends itself, and so can't reap its child.
    const script = `"$0" -c 'echo pid $$; while kill -0 $PPID; do sleep 0.05; done' & kill -STOP $$`;
    await using parent = new RunningProcess('sh', '-c', script, name);
    await until('the parent is suspended', () => table.find(parent.pid)?.state === 'stopped');
    const pid = Number((await parent.line('pid ')).slice('pid '.length));
    const { start } = table.find(pid)!;
    expect(Number(start)).toBeGreaterThanOrEqual(Number(table.find(process.pid)?.start));
    for (const [signal, state] of [
      ['SIGCONT', 'running'],
      ['SIGSTOP', 'stopped'],
      ['SIGKILL', 'zombie'],
    ] as const) {
      expect(table.signal(pid, signal)).toBe('sent');
      await until(state, () => table.find(pid)?.state === state);
      expect(table.list()).toContainEqual({ pid, parent: parent.pid, start, state });
    }
    await parent.stop('SIGKILL');
    expect([table.find(parent.pid), table.signal(parent.pid, 0)]).toEqual([undefined, 'gone']);
  });

  it('lets no child of a job escape that forks while it is killed', { tags: 'slow' }, async ({ skip }) => {
    skip(!existsSync(needed), `needs ${needed}`);
    const forks = 'i=0; while [ $((i += 1)) -le 40 ]; do sleep 100 & sleep 0.002; done; wait';
    await using job = new RunningProcess('sh', '-c', `trap "" TERM; (${forks}) & echo ready; wait`);
    await job.line('ready');
    const how = { runtime, kills: true, graceMs: 0, table, record() {}, warn() {} };
    await stopJob([{ pid: job.pid, isProgram: true }], how);
    // Any survivor would keep the output open.
    expect(await job.ended()).toBeNull();
  });
});

it('shows nothing from the /proc of another namespace, whose ids are those of other processes', () => {
  const { pid } = process;
  using _inNamespace = vi.spyOn(process, 'pid', 'get').mockReturnValue(pid + 1);
  expect([procTable.list(), procTable.find(pid)]).toEqual([[], undefined]);
});

it('does not take a process of another user for one that has ended', () => {
  using _kill = vi.spyOn(process, 'kill').mockImplementation(() => {
    throw Object.assign(new Error('kill EPERM'), { code: 'EPERM' });
  });
  expect(procTable.signal(process.pid, 0)).toBe('denied');
});
