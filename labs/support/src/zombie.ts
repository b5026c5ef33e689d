import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { exitCodeOf, fromChild } from './children.ts';

/** A process whose parent does not reap it, as in a container without an init. It needs Linux. */
export interface UnreapedProcess extends AsyncDisposable {
  readonly pid: number;
  /** Sends `SIGKILL`, and resolves when the process is a zombie. */
  kill(): Promise<void>;
}

/** Starts a process below a stopped shell, which reaps it only at the disposal. */
export async function unreapedProcess(): Promise<UnreapedProcess> {
  const parent = spawn('sh', ['-c', 'sleep 600 & echo $!; wait'], { stdio: ['ignore', 'pipe', 'ignore'] });
  const pid = Number(String(await fromChild(parent, 'a process id', once(parent.stdout, 'data'))));
  const signal = async (target: number, name: NodeJS.Signals, state: string): Promise<void> => {
    process.kill(target, name);
    while (!(await readFile(`/proc/${target}/stat`, 'utf8')).includes(`) ${state} `));
  };
  await signal(Number(parent.pid), 'SIGSTOP', 'T');
  return {
    pid,
    kill: () => signal(pid, 'SIGKILL', 'Z'),
    async [Symbol.asyncDispose]() {
      process.kill(pid, 'SIGKILL');
      parent.kill('SIGCONT');
      await exitCodeOf(parent);
    },
  };
}
