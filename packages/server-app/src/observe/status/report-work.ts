import type { Runtime } from '@lic/interfaces';
import { CpuCeiling, inSlices, limits, SharedWork } from '@lic/overload';
import { CpuBudget } from '@lic/overload/internal';
import { sleep } from '@lic/runtime/internal/async';
import type { AdminHooks } from '../../options/admin-hooks.ts';
import { statusLimits } from './status-limits.ts';

/** Keeps the making of reports to short time slices, and to a share of the time, however many callers ask. */
export class ReportWork {
  readonly #runtime: Runtime;
  readonly #nextSlice: AdminHooks['nextQuerySlice'];
  readonly #budget: CpuBudget;

  constructor(runtime: Runtime, nextSlice: AdminHooks['nextQuerySlice']) {
    this.#runtime = runtime;
    this.#nextSlice = nextSlice;
    this.#budget = new CpuBudget(limits.lowPriority.reportShare, CpuCeiling.of(runtime));
  }

  /** Work whose callers share a run. A run begins once the budget has recovered from the earlier ones. */
  shared<Result>(work: () => Promise<Result>): SharedWork<Result> {
    return new SharedWork(this.#runtime, statusLimits.everyMs, async () => {
      const pauseMs = this.#budget.readyAtMs - this.#runtime.monotonic();
      if (pauseMs > 0) await sleep(this.#runtime, pauseMs);
      return work();
    });
  }

  /** Runs steps in time slices, and charges their time to the budget. */
  async run<Result>(steps: Iterator<void, Result>): Promise<Result> {
    const beganMs = this.#runtime.monotonic();
    const result = await inSlices(this.#runtime, steps, limits.lowPriority.sliceMsMax, this.#nextSlice);
    this.#budget.charge(beganMs, this.#runtime.monotonic());
    return result;
  }
}
