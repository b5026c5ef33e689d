import type { LicError } from '@lic/interfaces';

interface Barrier {
  readonly round: number;
  readonly promise: Promise<void>;
  readonly resolve: () => void;
  readonly reject: (error: LicError) => void;
}

/** Callers that wait for a read round to be confirmed. All that wait for the same round share one promise. */
export class Barriers {
  /** The pending barriers, in the order of their rounds. There are seldom more than two. */
  #waiting: readonly Barrier[] = [];

  /** Settles when `round` is confirmed or has failed. */
  wait(round: number): Promise<void> {
    const newest = this.#waiting.at(-1);
    if (newest?.round === round) return newest.promise;
    let resolve!: () => void;
    let reject!: (error: LicError) => void;
    const promise = new Promise<void>((onResolve, onReject) => {
      resolve = onResolve;
      reject = onReject;
    });
    // A caller that gave up by its signal leaves no unhandled rejection.
    promise.catch(() => {});
    this.#waiting = [...this.#waiting, { round, promise, resolve, reject }];
    return promise;
  }

  /** Resolves the barriers of `throughRound` and of all earlier rounds. */
  confirm(throughRound: number): void {
    const [first] = this.#waiting;
    if (first === undefined || first.round > throughRound) return;
    for (const each of this.#waiting) if (each.round <= throughRound) each.resolve();
    this.#waiting = this.#waiting.filter((each) => each.round > throughRound);
  }

  fail(error: LicError): void {
    for (const { reject } of this.#waiting) reject(error);
    this.#waiting = [];
  }
}
