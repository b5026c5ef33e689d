import { fileURLToPath } from 'node:url';
import { RunningProcess } from '../../apps/server/src/testing/lic-process.ts';

/** Runs `npm run NAME`, and returns its output and exit code. Needs the build. */
export async function runLab(
  name: 'fault-lab' | 'matrix',
  ...args: readonly string[]
): Promise<{ readonly code: number | null; readonly text: string }> {
  const program = fileURLToPath(new URL(`../../apps/server/dist/labs/${name}.js`, import.meta.url));
  await using lab = new RunningProcess(process.execPath, program, ...args);
  const code = await lab.ended();
  return { code, text: lab.lines.join('\n') };
}
