import { spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import { processFacts } from '@lic/common/src/system/process-facts.ts';
import { exitCodeOf } from '@lic/support/children';
import { until } from '@lic/support/waiting';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startThrough } from './parented-program.ts';
import type { ParentEvents } from './perl-parent.ts';
import { pairingMs } from './signal-pairs.ts';

/** A parent whose reports the test emits. Signals are only recorded. */
function starting(parentPid = process.ppid) {
  const world = createVirtualWorld({ seed: 1 });
  const commands: string[][] = [];
  const parent = Object.assign(new EventEmitter<ParentEvents>(), {
    pid: parentPid,
    start: ({ command }: { command: readonly Buffer[] }) => void commands.push(command.map(String)),
    async flush() {},
  });
  const sent: string[] = [];
  const signal = (pid: number, name: NodeJS.Signals | 0): 'sent' => {
    sent.push(`${name} ${pid}`);
    return 'sent';
  };
  const request = { command: ['solver', 'wing'], env: {}, stdio: [], ignored: [] };
  const start = startThrough(parent, request, { runtime: world.runtime('run'), table: { signal } });
  /** What a promise has settled to after all signals have been paired. */
  const outcomeOf = async <Value>(promise: Promise<Value>): Promise<Value | undefined> => {
    const paired = world.run({ forMs: 2 * pairingMs });
    return Promise.race([promise, paired.then(() => undefined)]).finally(() => paired);
  };
  return { parent, commands, sent, start, outcomeOf };
}

/** By default, this process stands for the program. */
async function running(pid = process.pid, parentPid = process.ppid) {
  const parts = starting(parentPid);
  parts.parent.emit('started', pid);
  return { ...parts, program: (await parts.outcomeOf(parts.start))! };
}

describe.skipIf(process.platform !== 'linux')('a program with a parent (needs Linux)', () => {
  it('is not started if the parent fails or exits first', async () => {
    const [failed, killed, exited] = [starting(), starting(), starting()];
    expect(failed.commands).toEqual([['solver', 'wing']]);
    failed.parent.emit('failed', constants.errno.ENOENT);
    killed.parent.emit('gone', 'SIGKILL');
    exited.parent.emit('gone', null);
    const errors = [failed, killed, exited].map(({ start, outcomeOf }) => outcomeOf(start.catch((error) => error)));
    expect(await Promise.all(errors)).toMatchObject([{ code: 'ENOENT' }, { code: 'SIGKILL' }, { code: 'PERL_FAILED' }]);
  });

  it.each([
    ['an exit', 3 << 8, { code: 3, signal: null }],
    ['a signal with a core dump', 0x80 | 6, { code: 134, signal: 'SIGABRT' }],
    ['a real-time signal', 36, { code: 164, signal: null }],
  ])('gets no signal after its end by %s', async (_, waitStatus, end) => {
    const { parent, program, sent, outcomeOf } = await running();
    parent.emit('ended', waitStatus);
    program.signal('SIGTERM');
    parent.emit('gone', null);
    expect([await outcomeOf(program.ended), sent]).toEqual([end, []]);
  });

  it('is killed if its parent is, and gets no signal after that', async () => {
    const { parent, program, sent, outcomeOf } = await running();
    parent.emit('gone', 'SIGKILL');
    program.signal('SIGTERM');
    expect(await outcomeOf(program.ended)).toEqual({ code: 137, signal: 'SIGKILL' });
    expect(sent).toEqual([`SIGKILL ${process.pid}`]);
  });

  it("gets no signal if its id belongs to another parent's child", async () => {
    const { program, sent } = await running(process.pid, process.ppid + 1);
    program.signal('SIGTERM');
    expect(sent).toEqual([]);
  });

  it('gets the signals to this process or to its parent, but not those to its group again', async () => {
    const { parent, program, sent, outcomeOf } = await running();
    parent.emit('signal', 'SIGUSR1');
    for (const signal of ['SIGTERM', 'SIGCONT'] as const) {
      parent.emit('signal', signal);
      void program.relay(signal);
    }
    await outcomeOf(program.relay('SIGUSR2'));
    expect(sent).toEqual([`SIGUSR1 ${process.pid}`, `SIGUSR2 ${process.pid}`]);
  });

  it.each([
    ['has left the group', true, ['SIGTERM', 'SIGCONT']],
    ['is still stopped', false, ['SIGCONT']],
  ])("gets the group's signals that it has missed if it %s", async (_, detached, missed) => {
    const child = spawn('sh', ['-c', 'kill -STOP $$'], { detached, stdio: 'ignore' });
    onTestFinished(async () => {
      child.kill('SIGKILL');
      await exitCodeOf(child);
    });
    await until('it has stopped', () => processFacts(child.pid!)?.state === 'T');
    const { parent, program, sent, outcomeOf } = await running(child.pid, process.pid);
    for (const signal of ['SIGTERM', 'SIGCONT'] as const) {
      parent.emit('signal', signal);
      await outcomeOf(program.relay(signal));
    }
    expect(sent).toEqual(missed.map((signal) => `${signal} ${child.pid}`));
  });
});
