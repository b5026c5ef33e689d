import { spawn } from 'node:child_process';
import { exitCodeOf } from '@lic/support/children';
import { childrenCpuMs } from '@lic/support/process-usage';

/** The average CPU time of a program from start to exit, with an empty input. */
export async function cpuMsOf(
  [command = '', ...args]: readonly string[],
  env: NodeJS.ProcessEnv,
  msMin: number,
): Promise<number> {
  const beforeMs = childrenCpuMs();
  let runs = 0;
  for (; childrenCpuMs() - beforeMs < msMin; runs++) {
    const code = await exitCodeOf(spawn(command, args, { stdio: ['ignore', 'ignore', 'inherit'], env }));
    if (code !== 0) throw new Error(`${command} ${args.join(' ')} ended with ${code}`);
  }
  return (childrenCpuMs() - beforeMs) / runs;
}
