import { plain, print, printInBackground } from '@lic/common/src/output/print.ts';
import { errorMessage, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import { encryptKey, type MungeOptions, writeComment } from '../slurm/job-comment.ts';
import { answerGraceMs, JobFiles, jobOf, pollMs } from '../slurm/job-files.ts';
import { componentsOf, newRequest } from '../slurm/job-request.ts';
import { jobVariable } from '../slurm/job-variables.ts';
import { readSlurmConfig } from '../slurm/slurm-config.ts';
import { findJob } from '../slurm/slurm-jobs.ts';
import { SlurmLoop } from '../slurm/slurm-loop.ts';

/** Options of the commands of `lic slurm` that run on the controller. */
export interface SlurmOptions {
  readonly config: string;
}

/** `lic slurm loop`. Runs until it is killed. */
export async function loop({ config }: SlurmOptions): Promise<number> {
  const settings = await readSlurmConfig(config);
  printInBackground();
  return SlurmLoop.run(settings, (text) => print(plain(text)));
}

/** `lic slurm prolog`: ends once the job's seats are booked. If it fails, Slurm does not start the job. */
export async function prolog(options: SlurmOptions & MungeOptions): Promise<number> {
  const job = jobVariable('SLURM_JOB_ID');
  try {
    await bookForJob(job, options);
    return 0;
  } catch (error) {
    // Slurm discards the output of its prolog, so the job's comment says why it has not started.
    await comment(job, errorMessage(error)).catch(() => undefined);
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
  const components = await componentsOf(process.env).catch((error: unknown) => {
    if (process.env['SLURM_JOB_LICENSES']) throw error;
    return [];
  });
  // Neither a busy controller nor a mistake in the configuration may stop jobs that need no seats.
  if (components.length === 0) return;
  const config = await readSlurmConfig(options.config);
  const request = await newRequest(components, config);
  if (Object.keys(request.seats).length === 0) return;
  const files = await JobFiles.open(config.directory);
  await untilBooked(files, await files.request(job, request), config.wait + answerGraceMs);
  await comment(job, await encryptKey(request.key, jobVariable('SLURM_JOB_UID'), options));
}

async function comment(id: string, text: string): Promise<void> {
  const job = await findJob(id);
  if (job !== undefined) await writeComment(job, text);
}

async function untilBooked(files: JobFiles, run: string, forMs: number): Promise<void> {
  for (const untilMs = runtime.monotonic() + forMs; runtime.monotonic() < untilMs; await sleep(runtime, pollMs)) {
    const answer = await files.answerOf(run);
    if (answer?.refusal !== undefined) throw new LicError('NOT_BOOKED', answer.refusal);
    if (answer !== undefined) return;
  }
  throw new LicError(
    'NOT_BOOKED',
    'Timed out waiting for seats to be booked. Check that `lic slurm loop` is running, and check its log.',
  );
}
