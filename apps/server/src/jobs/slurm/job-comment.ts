import { usageError } from '../../system/usage-error.ts';
import { runCommand } from './slurm-commands.ts';

// The controller's prolog can't set a job's environment, and a cluster need not share a file system with it. So the
// key travels in the job's AdminComment, which only administrators can write. Everybody can read it, so the key is
// encrypted by MUNGE for the job's user.

/** Options of the hooks that use MUNGE. */
export interface MungeOptions {
  readonly mungeSocket?: string;
}

/** The part of the comment that belongs to lic. The site's own text stays. */
const ownPart = / ?lic\[([^\]]*)\]/;
const commentCharsMax = 65_536;
/** `unmunge` still verifies and prints a credential that has expired, is from the future, or was decoded before. */
const staleCredentialCodes = [15, 16, 17];

/** A variable that Slurm sets for its hooks. Throws a usage error if it is missing. */
export function jobVariable(name: string): string {
  const value = process.env[name];
  if (value === undefined || value === '') throw usageError(`${name} is not set: only Slurm runs this command.`);
  return value;
}

/** The id of an array would address all its tasks. */
function jobAddress(): string {
  const { SLURM_ARRAY_JOB_ID: array, SLURM_ARRAY_TASK_ID: task } = process.env;
  return array && task ? `${array}_${task}` : jobVariable('SLURM_JOB_ID');
}

async function readComment(): Promise<string> {
  const format = `--Format=admin_comment:${commentCharsMax}`;
  const [line = ''] = (await runCommand(['squeue', '--noheader', `--jobs=${jobAddress()}`, format])).split('\n');
  return line.trim().replace(/^\(null\)$/, '');
}

/** Sets lic's part of the current job's comment. */
export async function writeComment(text: string): Promise<void> {
  const others = (await readComment()).replace(ownPart, '');
  const comment = `${others} lic[${text.replaceAll(/[[\]\p{C}]/gu, ' ')}]`.trim();
  await runCommand(['scontrol', 'update', `JobId=${jobAddress()}`, `AdminComment=${comment}`]);
}

const socketOf = ({ mungeSocket }: MungeOptions): readonly string[] => (mungeSocket ? [`--socket=${mungeSocket}`] : []);

/** Passes the key to the current job. */
export async function publishKey(key: string, options: MungeOptions): Promise<void> {
  const munge = ['munge', `--restrict-uid=${jobVariable('SLURM_JOB_UID')}`, ...socketOf(options)];
  await writeComment((await runCommand(munge, { input: key })).trim());
}

/** The key of the current job; undefined if it has no booking. */
export async function publishedKey(options: MungeOptions): Promise<string | undefined> {
  const [, credential = ''] = ownPart.exec(await readComment()) ?? [];
  if (!credential.startsWith('MUNGE:')) return undefined;
  const unmunge = ['unmunge', '--metadata=/dev/null', ...socketOf(options)];
  const key = await runCommand(unmunge, { input: credential, accepted: staleCredentialCodes });
  return /^[\w-]{22}$/.test(key) ? key : undefined;
}
