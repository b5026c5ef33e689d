import { runtime } from '@lic/runtime';
import { newBookingKey } from '../seats/booking-source.ts';
import type { JobRequest } from './job-files.ts';
import { type JobVariables, jobVariable } from './job-variables.ts';
import { runCommand } from './slurm-commands.ts';
import type { SlurmConfig } from './slurm-config.ts';
import { firstNode, listJobs, type SlurmJob } from './slurm-jobs.ts';
import { requestedSeats } from './slurm-licenses.ts';

/** The part of a job that decides what is booked. */
type Component = Pick<SlurmJob, 'id' | 'user' | 'account' | 'nodes' | 'licenses'>;

/**
 * What the prolog with these variables books for. The first component of a heterogeneous job books for all, since their
 * tasks get its id and share its batch script.
 */
export async function componentsOf(variables: JobVariables): Promise<readonly Component[]> {
  const id = jobVariable('SLURM_JOB_ID', variables);
  const {
    SLURM_HET_JOB_OFFSET: offset,
    SLURM_JOB_LICENSES: licenses = '',
    SLURM_JOB_ACCOUNT: account = '',
  } = variables;
  if (offset) return offset === '0' ? (await listJobs(id)).filter((job) => job.licenses.includes('@')) : [];
  if (!licenses.includes('@')) return [];
  const [user, nodes] = [jobVariable('SLURM_JOB_USER', variables), jobVariable('SLURM_JOB_NODELIST', variables)];
  return [{ id, user, account: account === '(null)' ? '' : account, nodes, licenses }];
}

/** The policy sees the job's user, its first node, and its account as the project. */
export function identityOf(
  { user, account }: Pick<SlurmJob, 'user' | 'account'>,
  host: string,
): JobRequest['identity'] {
  return { user, host, ...(account !== '' && { project: account }) };
}

/** The request for these components, with a new key. Its seats may be none. */
export async function newRequest(components: readonly Component[], config: SlurmConfig): Promise<JobRequest> {
  const [first = { user: '', account: '', nodes: '' }] = components;
  const licenses = await Promise.all(components.map(allocatedLicenses));
  return {
    key: newBookingKey(),
    identity: identityOf(first, firstNode(first.nodes)),
    seats: requestedSeats(licenses.join(), config.vendors),
    untilMs: runtime.now() + config.wait,
  };
}

/** Of alternatives, `a|b`, Slurm has chosen one. Only versions that accept them have this column. */
async function allocatedLicenses({ id, licenses }: Component): Promise<string> {
  if (!licenses.includes('|')) return licenses;
  const rows = await runCommand(['squeue', '--all', '--noheader', `--jobs=${id}`, '--Format=JobID: ,LicensesAlloc:']);
  return new RegExp(`^${id} (\\S+)`, 'm').exec(rows)?.[1] ?? licenses;
}
