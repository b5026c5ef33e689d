import { execFile } from 'node:child_process';
import { LicError } from '@lic/interfaces';

const commandMsMax = 60_000;
/** Enough for the ids of millions of jobs. */
const outputBytesMax = 64 * 1024 * 1024;

/** Options of {@link runCommand}. */
interface CommandOptions {
  /** For secrets, which must not be arguments. */
  readonly input?: string;
  /** Exit codes besides 0 after which the output counts. */
  readonly accepted?: readonly number[];
}

/** Runs a command of Slurm or MUNGE, and returns its output. Throws `SLURM_COMMAND`. */
export function runCommand(
  [command = '', ...args]: readonly string[],
  { input = '', accepted = [] }: CommandOptions = {},
): Promise<string> {
  // A user's defaults for squeue would filter its list.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('SQUEUE_')));
  return new Promise((resolve, reject) => {
    const options = { env, timeout: commandMsMax, maxBuffer: outputBytesMax };
    const child = execFile(command, args, options, (cause, stdout, stderr) => {
      if (cause === null || accepted.includes(Number(cause.code))) return resolve(stdout);
      const why =
        cause.code === 'ENOENT' ? 'it is not in PATH' : stderr.trim() || `it ended with ${cause.code ?? cause.signal}`;
      reject(new LicError('SLURM_COMMAND', `${command} failed: ${why}`));
    });
    // A command that fails may not read its input.
    child.stdin?.on('error', () => {}).end(input);
  });
}

/** The ids of the jobs that have been started and have not ended. */
export async function startedJobs(): Promise<ReadonlySet<string>> {
  const lines = (await runCommand(['squeue', '--all', '--noheader', '--format=%t %A'])).split('\n');
  return new Set(lines.filter((line) => !line.startsWith('PD ')).map((line) => line.split(' ')[1] ?? ''));
}

/** The fields of each license or reservation, as `scontrol show` prints them. */
export async function show(what: 'licenses' | 'reservations'): Promise<readonly ReadonlyMap<string, string>[]> {
  const lines = (await runCommand(['scontrol', '--oneliner', 'show', what])).split('\n');
  return lines.map(
    (line) => new Map([...line.matchAll(/(\w+)=(\S*)/g)].map(([, key = '', value = '']) => [key, value])),
  );
}
