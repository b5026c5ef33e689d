import { plain, print } from '@lic/common/src/output/print.ts';
import { errorMessage } from '@lic/interfaces';
import { type MungeOptions, publishedKey } from '../slurm/job-comment.ts';
import { jobVariable } from '../slurm/job-variables.ts';

/**
 * `lic slurm task-prolog`: prints the lines by which Slurm sets the key in a task's environment. It has its own module,
 * since it starts with every task.
 */
export async function taskProlog(options: MungeOptions): Promise<number> {
  const job = jobVariable('SLURM_JOB_ID');
  // The steps of a batch job inherit its key, and need not ask the controller. A job that it submits has another key.
  if (process.env['LIC_BOOKING_JOB'] === job) return 0;
  try {
    const key = await publishedKey(job, options);
    print(key === undefined ? 'unset LIC_BOOKING' : `export LIC_BOOKING=${key}`);
    print(`export LIC_BOOKING_JOB=${job}`);
  } catch (error) {
    // A failure would end the task, which may need no seats.
    print(`print lic: the key of the job's booking is not available: ${plain(errorMessage(error))}`);
  }
  return 0;
}
