import { execFile } from 'node:child_process';
import { LicError } from '@lic/interfaces';

const commandMsMax = 60_000;
/** Enough for a list of millions of jobs. */
const outputBytesMax = 256 * 1024 * 1024;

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
  // A user's defaults would filter the lists, or select another cluster.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(SQUEUE_|SINFO_|SCONTROL_|SLURM_CLUSTERS$)/.test(name)),
  );
  // Otherwise squeue 22.05 merges a held task into the pending rest of its array. Later versions refuse the option.
  env['SQUEUE_ARRAY_UNIQUE'] = '1';
  return new Promise((resolve, reject) => {
    const options = { env, timeout: commandMsMax, maxBuffer: outputBytesMax };
    const child = execFile(command, args, options, (cause, stdout, stderr) => {
      if (cause === null || accepted.includes(Number(cause.code))) return resolve(stdout);
      const why =
        cause.code === 'ENOENT' ? 'it is not in PATH' : stderr.trim() || `it exited with ${cause.code ?? cause.signal}`;
      reject(new LicError('SLURM_COMMAND', `${command} failed: ${why}`));
    });
    // A command that fails may not read its input.
    child.stdin?.on('error', () => {}).end(input);
  });
}

/** The fields of a license or a reservation. */
export type SlurmRecord = ReadonlyMap<string, string>;

/** Each license or reservation, as `scontrol show` prints it. */
export async function show(what: 'licenses' | 'reservations'): Promise<readonly SlurmRecord[]> {
  const lines = (await runCommand(['scontrol', '--oneliner', 'show', what])).split('\n');
  return lines.map(
    (line) => new Map([...line.matchAll(/(\w+)=(\S*)/g)].map(([, key = '', value = '']) => [key, value])),
  );
}
