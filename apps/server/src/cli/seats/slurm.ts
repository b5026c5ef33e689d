import { errorMessage, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { newBookingKey } from '../../jobs/seats/booking-source.ts';
import { jobVariable, type MungeOptions, publishKey, writeComment } from '../../jobs/slurm/job-comment.ts';
import { JobFiles, type JobRequest, jobOf, pollMs } from '../../jobs/slurm/job-files.ts';
import { pause } from '../../jobs/slurm/pause.ts';
import { runCommand } from '../../jobs/slurm/slurm-commands.ts';
import { readSlurmConfig } from '../../jobs/slurm/slurm-config.ts';
import { requestedSeats } from '../../jobs/slurm/slurm-licenses.ts';
import { SlurmLoop } from '../../jobs/slurm/slurm-loop.ts';
import { plain, print } from '../../output/print.ts';

/** Options of the commands of `lic slurm` that run on the controller. */
export interface SlurmOptions {
  readonly config: string;
}

/** How long after the end of its wait a prolog still expects the loop's answer, ms. */
const answerGraceMs = 5_000;

/** `lic slurm loop`. Runs until it is killed. */
export async function loop({ config }: SlurmOptions): Promise<number> {
  return SlurmLoop.run(await readSlurmConfig(config), (text) => print(plain(text)));
}

/** `lic slurm prolog`: ends once the job's seats are booked. If it fails, Slurm does not start the job. */
export async function prolog(options: SlurmOptions & MungeOptions): Promise<number> {
  const job = jobVariable('SLURM_JOB_ID');
  try {
    await bookForJob(job, options);
    return 0;
  } catch (error) {
    // Slurm discards the output of its prolog, so the job's comment says why it has not started.
    await writeComment(errorMessage(error)).catch(() => undefined);
    throw error;
  }
}

/** `lic slurm epilog`: has the loop release the job's seats. */
export async function epilog({ config }: SlurmOptions): Promise<number> {
  const job = jobVariable('SLURM_JOB_ID');
  const files = await JobFiles.open((await readSlurmConfig(config)).directory);
  await files.remove((run) => jobOf(run) === job);
  return 0;
}

async function bookForJob(job: string, options: SlurmOptions & MungeOptions): Promise<void> {
  const licenses = process.env['SLURM_JOB_LICENSES'] ?? '';
  // A mistake in the configuration must not stop jobs that need no seats.
  if (!licenses.includes('@')) return;
  const { directory, vendors, wait } = await readSlurmConfig(options.config);
  const seats = requestedSeats(licenses, vendors);
  if (Object.keys(seats).length === 0) return;
  const request = { key: newBookingKey(), identity: await identityOfJob(), seats, untilMs: runtime.now() + wait };
  const files = await JobFiles.open(directory);
  await untilBooked(files, await files.request(job, request), wait + answerGraceMs);
  await publishKey(request.key, options);
}

/** The policy sees the job's user, its first node, and its account as the project. */
async function identityOfJob(): Promise<JobRequest['identity']> {
  const [host = ''] = (await runCommand(['scontrol', 'show', 'hostnames', jobVariable('SLURM_JOB_NODELIST')])).split(
    '\n',
  );
  const account = process.env['SLURM_JOB_ACCOUNT'];
  return { user: jobVariable('SLURM_JOB_USER'), host, ...(account && account !== '(null)' && { project: account }) };
}

async function untilBooked(files: JobFiles, run: string, forMs: number): Promise<void> {
  for (const untilMs = runtime.monotonic() + forMs; runtime.monotonic() < untilMs; await pause(pollMs)) {
    const answer = await files.answerOf(run);
    if (answer?.refusal !== undefined) throw new LicError('NOT_BOOKED', answer.refusal);
    if (answer !== undefined) return;
  }
  throw new LicError('NOT_BOOKED', 'No seats were booked in time. Check that lic slurm loop runs, and read its log.');
}
