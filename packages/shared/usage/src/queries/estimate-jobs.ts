import type { Runtime, Timer } from '@lic/interfaces';
import type { Estimate } from '@lic/protocol/api';
import type { EstimateQuery } from './usage-reader.ts';

/** Limits of estimates. */
export const estimateLimits = {
  /** Estimates that run at one time. A further one stays at no progress until there is room. */
  runningMax: 2,
  /** A request is answered after this long, if necessary with the progress alone. */
  answerMs: 250,
  /** An estimate is cancelled, and a result is forgotten, after this long without a request. */
  keptMs: 5_000,
} as const;

/** What a running estimate reports to, and is cancelled by. */
export interface EstimateControl {
  readonly signal: AbortSignal;
  readonly onProgress: (done: number) => void;
}

type Run = (query: EstimateQuery, control: EstimateControl) => Promise<NonNullable<Estimate['pools']>>;

interface Job {
  progress: number;
  isOver: boolean;
  expiry?: Timer;
  readonly cancel: AbortController;
  readonly result: Promise<Estimate>;
}

/** Runs each estimate for as long as somebody keeps asking for it. So a closed page or an interrupt cancels it. */
export class EstimateJobs {
  readonly #timers: Pick<Runtime, 'setTimer'>;
  readonly #run: Run;
  readonly #jobs = new Map<string, Job>();

  constructor(timers: Pick<Runtime, 'setTimer'>, run: Run) {
    this.#timers = timers;
    this.#run = run;
  }

  async ask(query: EstimateQuery): Promise<Estimate> {
    const { feature, from, to, zone, target, more, fewer } = query;
    const key = JSON.stringify([feature, from, to, zone, target, more, fewer]);
    const job = this.#jobs.get(key) ?? this.#start(key, query);
    if (job?.isOver === false) this.#keep(key, job);
    let late: Timer | undefined;
    const progress = new Promise<Estimate>((resolve) => {
      late = this.#timers.setTimer(estimateLimits.answerMs, () => resolve({ progress: job?.progress ?? 0 }));
    });
    return Promise.race([job?.result ?? progress, progress]).finally(() => late?.cancel());
  }

  #start(key: string, query: EstimateQuery): Job | undefined {
    if ([...this.#jobs.values()].filter(({ isOver }) => !isOver).length >= estimateLimits.runningMax) return undefined;
    const cancel = new AbortController();
    const onProgress = (done: number): void => {
      job.progress = done;
    };
    const result = this.#run(query, { signal: cancel.signal, onProgress }).then((pools) => ({ progress: 1, pools }));
    const job: Job = { progress: 0, isOver: false, cancel, result };
    const end = (): void => {
      job.isOver = true;
    };
    result.then(end, end);
    this.#jobs.set(key, job);
    return job;
  }

  #keep(key: string, job: Job): void {
    const forget = (): void => {
      job.cancel.abort();
      this.#jobs.delete(key);
    };
    job.expiry?.cancel();
    job.expiry = this.#timers.setTimer(estimateLimits.keptMs, forget, { keepAlive: false });
  }
}
