import { execFile } from './children.ts';
import { lic } from './lic-process.ts';

/** The result of a `lic` command. */
export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs `lic`, with `input` on its standard input, and waits for its exit. `command`: the path of another version's
 * `lic`.
 */
export function runLic(
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
  input = '',
  command = lic,
): Promise<Outcome> {
  return new Promise((resolve) => {
    const options = { env: { ...process.env, ...env } };
    const child = execFile(process.execPath, [command, ...args], options, (error, stdout, stderr) => {
      resolve({ code: typeof error?.code === 'number' ? error.code : error === null ? 0 : 1, stdout, stderr });
    });
    // A command may end without reading its input.
    child.stdin?.on('error', () => {}).end(input);
  });
}
