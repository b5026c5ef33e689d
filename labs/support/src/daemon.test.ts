import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fromChild } from './children.ts';
import { asDaemon, canEndWithParent } from './daemon.ts';
import { RunningProcess } from './lic-process.ts';

/**
 * Starts a daemon below a shell, and kills that shell when the daemon has printed a line. Resolves to the daemon's further
 * output, which ends only when it exits.
 */
async function outputAfterKillOfParent(daemon: readonly string[]): Promise<string> {
  const parent = spawn('sh', ['-c', '"$@" & wait', 'sh', ...daemon], { stdio: ['ignore', 'pipe', 'inherit'] });
  const pid = Number(String(await fromChild(parent, "the daemon's process id", once(parent.stdout, 'data'))));
  onTestFinished(() => {
    if (!parent.stdout.readableEnded) process.kill(pid, 'SIGKILL');
  });
  parent.kill('SIGKILL');
  return fromChild(parent, "the daemon's exit", text(parent.stdout));
}

describe.skipIf(!canEndWithParent)(`a daemon${canEndWithParent ? '' : ' (needs setpriv)'}`, () => {
  it('ends when its parent is killed, even if it ignores SIGTERM', async () => {
    const daemon = asDaemon(['sh', '-c', 'trap "" TERM HUP; echo $$; exec sleep 600']);
    expect(await outputAfterKillOfParent(daemon)).toBe('');
  });

  it('gets the chosen signal, so that it can clean up', async () => {
    const script = `trap 'kill -KILL $!; echo cleaned up; exit' USR1; sleep 600 & echo $$; wait`;
    expect(await outputAfterKillOfParent(asDaemon(['sh', '-c', script], 'SIGUSR1'))).toBe('cleaned up\n');
  });

  it('is the child itself, with its arguments and its exit code', async () => {
    await using daemon = new RunningProcess(...asDaemon(['sh', '-c', 'echo "$$ $0"; exit 7', '--two words']));
    expect(await daemon.ended()).toBe(7);
    expect(daemon.lines).toEqual([`${daemon.pid} --two words`]);
  });
});
