import { invalidPolicy } from '@lic/core/internal/policy-text';
import type { Runtime } from '@lic/interfaces';
import { LicError } from '@lic/interfaces';
import { runtime as realRuntime } from '@lic/runtime';
import { SerialQueue } from '@lic/runtime/internal/async';
import type { AdminHooks } from '../../options/admin-hooks.ts';
import { type ReviewedPolicy, type ReviewRequest, review } from './review.ts';
import { ReviewThread } from './review-thread.ts';

/** The build defines it. It is a string and not a file, so that it survives any bundler and an upgrade on disk. */
declare const LIC_REVIEW_PROGRAM: string | undefined;

/** All servers of a process share the thread. Code that runs from its sources has none. */
const thread = typeof LIC_REVIEW_PROGRAM === 'string' ? new ReviewThread(LIC_REVIEW_PROGRAM, realRuntime) : undefined;

/** The dry runs of one server that may be pending. */
export const pendingChecksMax = 32;

interface PolicyReviewerParts {
  readonly runtime: Runtime;
  readonly adminHooks?: Pick<AdminHooks, 'nextQuerySlice' | 'checkPolicy'>;
}

/** Parses and checks the policies that one server is sent, without blocking its event loop. */
export class PolicyReviewer {
  readonly #parts: PolicyReviewerParts;
  readonly #checks = new SerialQueue();
  #pendingChecks = 0;

  constructor(parts: PolicyReviewerParts) {
    this.#parts = parts;
  }

  /** Throws `POLICY_INVALID` with the lines that are wrong. */
  async read(request: ReviewRequest): Promise<ReviewedPolicy> {
    const { runtime, adminHooks } = this.#parts;
    await adminHooks?.nextQuerySlice?.();
    // Virtual time would not wait for a thread.
    const reviewed = thread && runtime.hasRealTimers ? await thread.review(request) : review(request);
    if (!('document' in reviewed)) throw invalidPolicy(reviewed.errors);
    adminHooks?.checkPolicy?.(reviewed.document);
    if (reviewed.errors.length > 0) throw invalidPolicy(reviewed.errors);
    return reviewed;
  }

  /**
   * Like `read`, for a dry run. Dry runs wait for each other, so that only one is ahead of an apply or of another
   * server's request. Throws `BUSY` beyond {@link pendingChecksMax}.
   */
  async readForCheck(request: ReviewRequest): Promise<ReviewedPolicy> {
    if (this.#pendingChecks >= pendingChecksMax)
      throw new LicError('BUSY', 'Too many policy checks are in progress. Try again later.', { retryable: true });
    this.#pendingChecks++;
    try {
      return await this.#checks.run(() => this.read(request));
    } finally {
      this.#pendingChecks--;
    }
  }
}
