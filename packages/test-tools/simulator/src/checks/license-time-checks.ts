import type { LedgerCommand } from '@lic/core';
import type { Fail } from './violation.ts';

/**
 * License time may run ahead of elapsed time by at most this much, unless an operator accepts it or 10 minutes have
 * passed (guarantee T2 No leaps), ms.
 */
const leapMsMax = 3_600_000;
/** The same limit for servers that start. */
const startStepMsMax = 35 * 24 * leapMsMax;
/** Clocks are set and drift during a run, ms. Runs are shorter than the 10 minutes. */
const leapToleranceMs = 120_000;

/**
 * License time neither runs back nor leaps, except by the commands for that (guarantee I7
 * License time runs back only by a reset).
 */
export class LicenseTimeChecks {
  readonly #fail: Fail;
  readonly #nowMs: () => number;
  #isLeapAccepted = false;
  /** License time and true time at the newest entry; undefined before the first. */
  #newest: { readonly licenseMs: number; readonly atMs: number } | undefined;

  constructor(fail: Fail, nowMs: () => number) {
    this.#fail = fail;
    this.#nowMs = nowMs;
  }

  /** License time at the newest entry; 0 before the first. */
  get newestMs(): number {
    return this.#newest?.licenseMs ?? 0;
  }

  /** An operator accepts a leap of license time. */
  acceptLeap(): void {
    this.#isLeapAccepted = true;
  }

  /** Checks the license time after an entry, whichever server applied it first. */
  check(licenseMs: number, index: number, command: LedgerCommand): void {
    const atMs = this.#nowMs();
    const newest = this.#newest;
    this.#newest = { licenseMs, atMs };
    // The first command sets license time, so it may step by any amount.
    if (newest === undefined || newest.licenseMs === 0) return;
    if (licenseMs < newest.licenseMs && command.kind !== 'resetTime')
      this.#fail('I7', `license time ran back with entry ${index}`);
    const leapMs = licenseMs - newest.licenseMs - (atMs - newest.atMs);
    const isStart = command.kind === 'clock' && command.step === 'start';
    if (leapMs > (isStart ? startStepMsMax : leapMsMax) + leapToleranceMs && !this.#isLeapAccepted)
      this.#fail('I7', `license time leapt by ${Math.round(leapMs / 60_000)} min with entry ${index}, unaccepted`);
  }
}
