import { existsSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { parseBySchema } from '@lic/core/internal';
import { errorCode } from '@lic/interfaces';
import { id128Schema } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { appendRules, replaceFileWith, selfRule } from '@lic/runtime/internal/files';
import * as z from 'zod';
import type { JobVariables } from './job-variables.ts';

const requestSchema = z.object({
  key: id128Schema,
  identity: z.object({ user: z.string(), host: z.string(), project: z.string().optional() }),
  /** By the name of Slurm's license. */
  seats: z.record(z.string(), z.int().min(1)),
  /** When the wait for seats ends, UTC milliseconds. */
  untilMs: z.number(),
});

/** Without `refusal`, the seats are booked. */
const answerSchema = z.object({ refusal: z.string().optional() });

/** What a prolog asks the loop to book. */
export type JobRequest = z.infer<typeof requestSchema>;
export type JobAnswer = z.infer<typeof answerSchema>;

const kinds = ['job', 'request', 'answer'] as const;

/** How long after the end of its wait a prolog still expects the loop's answer, ms. */
export const answerGraceMs = 5_000;

/** How often a prolog looks for its answer, and the loop for requests, ms. */
export const pollMs = 200;

/** The job of a run. */
export const jobOf = (run: string): string => run.replace(/-.*/, '');

/**
 * The directory through which the hooks talk to the loop, and which lets either be killed at any time. The script
 * `lic-prolog` writes its variables to `RUN.job`, from which the loop makes `RUN.request`; `lic slurm prolog` writes the
 * request itself. The loop writes `RUN.answer`. The seats stay booked while the job's files exist. A *run* is a job's
 * id and a unique suffix, because a requeued job keeps its id.
 */
export class JobFiles {
  readonly #directory: string;

  private constructor(directory: string) {
    this.#directory = directory;
  }

  /** Creates the directory for its owner alone, unless it exists. */
  static async open(directory: string): Promise<JobFiles> {
    await makeDirectory(directory);
    const ignoreFile = join(directory, '.gitignore');
    const rules = kinds.flatMap((kind) => [`/*.${kind}`, `/.*.${kind}.*new`]);
    // A full disk is for the job's own files to report.
    if (!existsSync(ignoreFile)) await appendRules(ignoreFile, rules, selfRule).catch(() => {});
    return new JobFiles(directory);
  }

  /** Replaces the earlier runs of the job. Returns the new run. */
  async request(job: string, request: JobRequest): Promise<string> {
    await this.remove((run) => jobOf(run) === job);
    const run = `${job}-${Buffer.from(runtime.random(6)).toString('hex')}`;
    await this.keepRequest(run, request);
    return run;
  }

  /** `lic-prolog` expects the key first. */
  keepRequest(run: string, { key, ...rest }: JobRequest): Promise<void> {
    return this.#write(`${run}.request`, { key, ...rest });
  }

  /** Tells `lic-prolog`, which can't read the configuration, how long to wait and for which vendors. */
  publishSettings(waitMs: number, vendors: readonly string[]): Promise<void> {
    const seconds = Math.ceil((waitMs + answerGraceMs) / 1_000);
    return this.#writeText('settings', `${seconds} ${vendors.join(' ')}\n`);
  }

  async variablesOf(run: string): Promise<JobVariables> {
    const text = await readFile(join(this.#directory, `${run}.job`), 'utf8');
    return Object.fromEntries([...text.matchAll(/(\w+)=([^\n]*)/g)].map(([, name = '', value]) => [name, value]));
  }

  answer(run: string, answer: JobAnswer): Promise<void> {
    return this.#write(`${run}.answer`, answer);
  }

  requestOf(run: string): Promise<JobRequest | undefined> {
    return this.#read(`${run}.request`, requestSchema);
  }

  answerOf(run: string): Promise<JobAnswer | undefined> {
    return this.#read(`${run}.answer`, answerSchema);
  }

  /** The runs that have a file of one of these kinds. */
  async runs(wanted: readonly (typeof kinds)[number][] = kinds): Promise<ReadonlySet<string>> {
    const names = (await readdir(this.#directory)).map((name) => /^(\d+-\w+)\.(\w+)$/.exec(name) ?? []);
    return new Set(
      names.flatMap(([, run, has]) => (run !== undefined && wanted.some((kind) => kind === has) ? [run] : [])),
    );
  }

  /** Removes the files of some runs, so that the loop releases their seats. */
  async remove(isOver: (run: string) => boolean): Promise<void> {
    for (const run of [...(await this.runs())].filter(isOver))
      for (const kind of kinds) await rm(join(this.#directory, `${run}.${kind}`), { force: true });
  }

  #write(name: string, value: object): Promise<void> {
    return this.#writeText(name, JSON.stringify(value));
  }

  /** An ignore rule for each file would pile up, so {@link JobFiles.open} adds patterns. */
  #writeText(name: string, text: string): Promise<void> {
    return replaceFileWith(join(this.#directory, name), { runtime, mode: 'private' }, (file) => file.writeFile(text));
  }

  async #read<Value>(name: string, schema: z.ZodType<Value>): Promise<Value | undefined> {
    try {
      return parseBySchema(schema, JSON.parse(await readFile(join(this.#directory, name), 'utf8')));
    } catch (error) {
      if (errorCode(error) === 'ENOENT') return undefined;
      // The parser's message would quote the file, and so the key.
      throw error instanceof SyntaxError ? new Error(`${name} is not JSON`) : error;
    }
  }
}
