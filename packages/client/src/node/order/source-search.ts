import { isLicError, type LicError, type Runtime } from '@lic/interfaces';
import type { Refresh, Seats, Source, Trial } from '../sources/source.ts';
import { nextStep, type Progress } from './next-step.ts';
import { isOutage, type TrialUse } from './source-failures.ts';

/** How long servers that have failed are tried last, so that they don't delay the other sources again, ms. */
const outageMs = 60_000;

/** A call that any of several sources may serve. */
export interface SourceRequest<Served extends Seats, Result> {
  readonly call: (seats: Served, source: Source) => Promise<Result>;
  /** Default: `first`. */
  readonly wants?: Progress<Source>['wants'];
  /** Whether an error must not lead to the next source. */
  readonly isFinal?: (error: LicError, source: Source) => boolean;
  /** Whether a waiting checkout repeats the call, which no refresh may then hold up. */
  readonly isPoll?: boolean;
  /** Whether a borrow serves the call if no server decides it, so that it need not wait for a source's refresh. */
  readonly hasBorrow?: boolean;
  readonly signal?: AbortSignal | undefined;
}

interface SearchParts<Served extends Seats> {
  readonly runtime: Runtime;
  readonly vendor: string | undefined;
  /** Throws if the client is closed. */
  readonly checkOpen: () => void;
  /** The search enters the error of each source here. */
  readonly failures: Map<Source, LicError>;
  readonly sources: () => Promise<readonly Source<Served>[]>;
  /** Opens the trial, if the call may use one. */
  readonly trial?: (() => Promise<Trial<Served>>) | undefined;
  /** The refresh that remains after those that the sources have offered. */
  readonly lastRefresh?: Refresh<Served> | undefined;
}

/** Takes one call through its sources, by carrying out the steps that {@link nextStep} chooses. */
export class SourceSearch<Served extends Seats, Result> {
  readonly #request: SourceRequest<Served, Result>;
  readonly #parts: SearchParts<Served>;
  readonly #results = new Map<Source, Result>();
  readonly #offered: Refresh<Served>[] = [];
  /** When the present pass through the sources began, monotonic ms. */
  #beganMs: number;
  #trial: Progress<Source>['trial'];

  constructor(request: SourceRequest<Served, Result>, parts: SearchParts<Served>) {
    this.#request = request;
    this.#parts = parts;
    this.#beganMs = parts.runtime.monotonic();
    this.#trial = parts.trial === undefined ? 'none' : 'present';
  }

  /** Asks the sources, and again after each refresh, until one serves the call. Resolves to no result if all fail. */
  async run(): Promise<readonly Result[]> {
    const { sources, lastRefresh } = this.#parts;
    await this.#passWithSecondTries(await sources());
    if (this.#results.size === 0 && lastRefresh !== undefined)
      await this.#passWithSecondTries(await this.#refresh([lastRefresh]));
    return [...this.#results.values()];
  }

  /** If no source serves the call, those that have offered a refresh get a second try after it. */
  async #passWithSecondTries(sources: readonly Source<Served>[]): Promise<void> {
    await this.#pass(sources);
    const offered = this.#offered.splice(0);
    if (this.#results.size === 0 && offered.length > 0) await this.#pass(await this.#refresh(offered));
  }

  /** Resolves to the sources to ask again. */
  async #refresh(refreshes: readonly Refresh<Served>[]): Promise<readonly Source<Served>[]> {
    const sources = await Promise.all(refreshes.map((refresh) => refresh()));
    this.#parts.checkOpen();
    this.#beganMs = this.#parts.runtime.monotonic();
    return sources.flat();
  }

  async #pass(sources: readonly Source<Served>[]): Promise<void> {
    const { runtime, vendor, failures } = this.#parts;
    const { wants = 'first' } = this.#request;
    const asked = new Set<Source>();
    const postponed: Source<Served>[] = [];
    for (;;) {
      const served = [...this.#results.keys()];
      const nowMs = runtime.monotonic();
      const step = nextStep({ sources, asked, postponed, failures, served, wants, trial: this.#trial, vendor, nowMs });
      switch (step.kind) {
        case 'ask':
          asked.add(step.source);
          await this.#ask(step.source);
          // Another call may have begun the trial in the meantime.
          if (this.#trial === 'notBegun') this.#trial = 'present';
          break;
        case 'postpone':
          postponed.push(step.source);
          failures.set(step.source, step.error);
          break;
        case 'askTrial':
          await this.#askTrial(step.use);
          break;
        case 'end':
          return;
      }
    }
  }

  async #askTrial(use: TrialUse): Promise<void> {
    const trial = await this.#parts.trial!();
    if (use === 'mayStart' || (await trial.hasBegun())) await this.#ask(trial);
    else this.#trial = 'notBegun';
  }

  /** Records the source's result or failure. Throws an error that ends the search. */
  async #ask(source: Source<Served>): Promise<void> {
    const { isFinal, hasBorrow } = this.#request;
    const offered: Refresh<Served>[] = [];
    try {
      await this.#callAt(source, (refresh) => offered.push(refresh));
    } catch (thrown) {
      const error = this.#failureOf(source, thrown);
      if (isFinal?.(error, source)) return this.#endAtSource(error, offered);
      this.#parts.failures.set(source.secondTryOf ?? source, error);
      if (!hasBorrow) this.#offered.push(...offered);
    }
  }

  /** After a final error, only a second try at the same source may still serve the call. */
  async #endAtSource(error: LicError, offered: readonly Refresh<Served>[]): Promise<void> {
    const [again] = offered.length === 0 ? [] : await this.#refresh(offered);
    if (again === undefined) throw error;
    await this.#callAt(again, () => {});
  }

  async #callAt(source: Source<Served>, offer: (refresh: Refresh<Served>) => void): Promise<void> {
    const { call, signal, isPoll } = this.#request;
    this.#parts.checkOpen();
    const context = { beganMs: this.#beganMs, signal, isPoll, offer };
    this.#results.set(source, await source.run((seats) => call(seats, source), context));
  }

  /** Notes an outage of a source's servers. Throws an error that is no failure of the source. */
  #failureOf({ servers }: Source, error: unknown): LicError {
    // A signal's reason may be any error, such as that of another grant's lost seat.
    if (this.#request.signal?.aborted) throw error;
    if (!isLicError(error) || error.code === 'INVALID_ARGUMENT' || error.code === 'CLOSED') throw error;
    if (servers && isOutage(error)) servers.outage = { error, untilMs: this.#parts.runtime.monotonic() + outageMs };
    return error;
  }
}
