import { runCommand } from './slurm-commands.ts';

/** A job, a task of an array, or a component of a heterogeneous job, as `squeue` lists it. */
export interface SlurmJob {
  readonly id: string;
  /** What `scontrol` takes for this job alone: `7`, `7_1` or `7+1`. The id of an array would address all its tasks. */
  readonly address: string;
  /** The job whose comment has the key: the first component of a heterogeneous job, and otherwise the job itself. */
  readonly leader: string;
  /** Such as `PD` or `R`. */
  readonly state: string;
  readonly reason: string;
  /** Slurm requeues it if its prolog fails. Other jobs are cancelled. */
  readonly canRequeue: boolean;
  readonly user: string;
  readonly account: string;
  readonly nodes: string;
  readonly licenses: string;
  readonly comment: string;
}

const columns = [
  'JobID',
  'JobArrayID',
  'HetJobID',
  'StateCompact',
  'Reason',
  'Requeue',
  'BatchFlag',
  'UserName',
  'Account',
  'NodeList',
  'Licenses',
  'admin_comment',
] as const;

/**
 * The jobs that have not ended, highest priority first. With an id: that job, with its other tasks or components. The
 * tasks of an array that have never started are one job.
 */
export async function listJobs(id?: string): Promise<readonly SlurmJob[]> {
  const format = `--Format=${columns.map((column) => `${column}:\t`).join()}`;
  const only = id === undefined ? [] : [`--jobs=${id}`];
  const text = await runCommand(['squeue', '--all', '--noheader', '--sort=-p,i', format, ...only]);
  return text.split('\n').flatMap((line) => (/^\d+\t/.test(line) ? [parseJob(line)] : []));
}

/** Undefined if the job has ended. */
export async function findJob(id: string): Promise<SlurmJob | undefined> {
  return (await listJobs(id)).find((job) => job.id === id);
}

function parseJob(line: string): SlurmJob {
  const values = line.split('\t');
  const field = (column: (typeof columns)[number]): string =>
    (values[columns.indexOf(column)] ?? '').replace(/^(\(null\)|N\/A)$/, '');
  return {
    id: field('JobID'),
    address: field('JobArrayID'),
    leader: field('HetJobID') || field('JobID'),
    state: field('StateCompact'),
    reason: field('Reason'),
    canRequeue: field('Requeue') !== '0' && field('BatchFlag') !== '0',
    user: field('UserName'),
    account: field('Account'),
    nodes: field('NodeList'),
    licenses: field('Licenses'),
    comment: field('admin_comment'),
  };
}

/** The first name of a list such as `rack[1-2]n[08-10,15],gpu1`. */
export function firstNode(nodes: string): string {
  return nodes.replaceAll(/\[(\w+)[^\]]*\]/g, '$1').replace(/,.*/, '');
}
