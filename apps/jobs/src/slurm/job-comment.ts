import { runCommand } from './slurm-commands.ts';
import { findJob, type SlurmJob } from './slurm-jobs.ts';

// The controller's prolog can't set a job's environment, and a cluster need not share a file system with it. So the
// key travels in the job's AdminComment, which only administrators can write. Everybody can read it, so the key is
// encrypted by MUNGE for the job's user.

/** Options of the hooks that use MUNGE. */
export interface MungeOptions {
  readonly mungeSocket?: string;
}

/** The part of the comment that belongs to lic. The site's own text stays. */
const ownPart = / ?lic\[([^\]]*)\]/;
/** `unmunge` still verifies and prints a credential that has expired, is from the future, or was decoded before. */
const staleCredentialCodes = [15, 16, 17];

/** lic's part of a job's comment. */
export function ownComment({ comment }: SlurmJob): string {
  return ownPart.exec(comment)?.[1] ?? '';
}

/** Sets lic's part of a job's comment. */
export async function writeComment(job: SlurmJob, text: string): Promise<void> {
  const comment = `${job.comment.replace(ownPart, '')} lic[${text.replaceAll(/[[\]\p{C}]/gu, ' ')}]`.trim();
  await runCommand(['scontrol', 'update', `JobId=${job.address}`, `AdminComment=${comment}`]);
}

const socketOf = ({ mungeSocket }: MungeOptions): readonly string[] => (mungeSocket ? [`--socket=${mungeSocket}`] : []);

/** The comment that passes a key to the jobs of one user. */
export async function encryptKey(key: string, uid: string, options: MungeOptions): Promise<string> {
  return (await runCommand(['munge', `--restrict-uid=${uid}`, ...socketOf(options)], { input: key })).trim();
}

/** The key of a job; undefined if it has no booking. */
export async function publishedKey(id: string, options: MungeOptions): Promise<string | undefined> {
  const job = await findJob(id);
  if (job === undefined) return undefined;
  if (job.leader !== id) return publishedKey(job.leader, options);
  const credential = ownComment(job);
  if (!credential.startsWith('MUNGE:')) return undefined;
  const unmunge = ['unmunge', '--metadata=/dev/null', ...socketOf(options)];
  const key = await runCommand(unmunge, { input: credential, accepted: staleCredentialCodes });
  return /^[\w-]{22}$/.test(key) ? key : undefined;
}
