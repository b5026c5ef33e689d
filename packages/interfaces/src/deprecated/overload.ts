/**
 * Names that 0.1.0 exported from here, and that `@lic/overload` implements. This is the only file of the contracts that
 * imports another package. Nothing here may run on import, or browser bundles would include that package.
 */
import {
  AddressRateLimiter,
  ConcurrencyLimiter,
  CpuCeiling,
  FairQueue,
  LowPriorityScheduler,
  limits,
  MemoryLimit as OverloadMemoryLimit,
} from '@lic/overload';
import { tooManyRequests } from '../errors.ts';
import type { Runtime } from '../runtime.ts';

export class FairLine<Item> extends FairQueue<Item> {}

export class MemoryLimit<Holder> extends OverloadMemoryLimit<Holder> {}

export class AddressPace extends AddressRateLimiter {
  reserveTurn(address: string): number {
    return this.reserve(address);
  }
}

export const addressPaceLimits = /* @__PURE__ */ (() => {
  const { address, delayMsMax, addressesMax } = limits.rates;
  return { ...address, delayMsMax, addressesMax } as const;
})();

export const restLimits = /* @__PURE__ */ (() => {
  const { burstMs, pauseMsMax } = limits.lowPriority;
  return { timeShare: 0.2, creditMs: burstMs, restMsMax: pauseMsMax } as const;
})();

export interface TurnShares {
  readonly allMax: number;
  readonly perKeyMax: number;
  readonly crowdedPerKeyMax: number;
}

export interface FairTurnsOptions extends Partial<TurnShares> {
  readonly timeShare?: number;
}

export class FairTurns {
  readonly #scheduler: LowPriorityScheduler;
  readonly #limiter: ConcurrencyLimiter;

  constructor(runtime: Pick<Runtime, 'monotonic' | 'setTimer'>, options: FairTurnsOptions = {}) {
    const { allMax = Infinity, perKeyMax = Infinity, crowdedPerKeyMax = Infinity } = options;
    this.#scheduler = new LowPriorityScheduler(runtime, options.timeShare ?? 0.2, new CpuCeiling(Infinity));
    this.#limiter = new ConcurrencyLimiter({ allMax, perKeyMax, busyPerKeyMax: crowdedPerKeyMax }, tooManyRequests);
  }

  admit<Result>(key: string, request: () => Promise<Result>): Promise<Result> {
    return this.#limiter.admit(key, request);
  }

  run<Result>(key: string, work: () => Result | Promise<Result>): Promise<Result> {
    return this.#scheduler.run(key, work);
  }
}
