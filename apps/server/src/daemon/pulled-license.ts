import { join } from 'node:path';
import { addLicenses, type License, parseLicense, splitLicenses } from '@lic/core';
import { startText } from '@lic/core/internal';
import { errorMessage, type Logger, type Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { backoff } from '@lic/runtime/internal/async';

/** How often the saved file and the clock are read. */
const pollMs = 10_000;
/** The wait after a failed try. It doubles with each further one, and is short because the server may be expiring. */
const retryMsMin = 1_000;
const retryMsMax = 60_000;
/** How often a file that is not due is judged again, since this machine's clock may be behind the agreed one. */
const recheckMs = 30 * 60_000;

/** Where `lic license pull` saves a file that it must not load. */
export const pulledPath = (data: string): string => join(data, 'pulled.lic');

/** The licenses before and after a pulled file is added. Undefined if it is loaded already, or outdated. */
export function changeBy(pulled: string, inForce: string, nowMs: number) {
  const licensesIn = (text: string): License[] => splitLicenses(text).map((one) => parseLicense(one));
  const before = licensesIn(inForce);
  const { licenses, added } = addLicenses(before, licensesIn(pulled), nowMs);
  return added.length > 0 ? { before, after: licenses } : undefined;
}

/** The outcome of a try to load the saved file. `dueMs` is `Infinity` if the file needs an administrator. */
export type SavedOutcome =
  | { readonly kind: 'loaded'; readonly message: string }
  | { readonly kind: 'heldBack'; readonly dueMs: number };

/** The parts of a {@link PulledLicense}. */
export interface PulledLicenseParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** The path of the saved file, for advice. */
  readonly path: string;
  readonly readSaved: () => Promise<string>;
  readonly readLicense: () => Promise<string>;
  /** Loads the saved file if it is due, without the vendor. If this is absent, only an administrator loads it. */
  readonly loadSaved: (() => Promise<SavedOutcome>) | undefined;
}

/** A saved file that would change the active licenses. A change of either text makes it a new one. */
interface Waiting {
  readonly saved: string;
  readonly inForce: string;
  dueMs: number;
  /** The tries in a row that have failed, or have not loaded a file that was due. */
  failures: number;
  /** The latest time for the next try, by the monotonic clock. */
  nextTryMs: number;
}

/**
 * Watches a pulled file that was held back. It has the file loaded once that is due, and until then tells the
 * administrators, since nobody reads the output of a timer. All of its state follows from the file, so a restart loses
 * nothing, and it depends neither on the vendor nor on the schedule of pulls.
 */
export class PulledLicense {
  notices: readonly Notice[] = [];
  /** When the server will load the file automatically, for people. Undefined if it won't. */
  dueText: string | undefined;
  readonly #parts: PulledLicenseParts;
  #waiting: Waiting | undefined;

  constructor(parts: PulledLicenseParts) {
    this.#parts = parts;
  }

  /** Reads the file before the server starts, so that its first status report has the notice. Never rejects. */
  async prepare(): Promise<void> {
    await this.#read();
    this.#report();
  }

  /** Looks now and then periodically, so that no status report waits for the disk. Never rejects. */
  async watch(): Promise<void> {
    const { runtime } = this.#parts;
    await this.#read();
    const waiting = this.#waiting;
    if (waiting !== undefined && this.#isTimeToTry(waiting)) await this.#try(waiting);
    this.#report();
    const leftMs = (this.#waiting?.nextTryMs ?? Infinity) - runtime.monotonic();
    runtime.setTimer(Math.min(Math.max(Math.ceil(leftMs), retryMsMin), pollMs), () => void this.watch(), {
      keepAlive: false,
    });
  }

  async #read(): Promise<void> {
    const { runtime, readSaved, readLicense } = this.#parts;
    try {
      const saved = await readSaved();
      const inForce = await readLicense();
      if (changeBy(saved, inForce, runtime.now()) === undefined) this.#waiting = undefined;
      else if (saved !== this.#waiting?.saved || inForce !== this.#waiting.inForce)
        this.#waiting = { saved, inForce, dueMs: Infinity, failures: 0, nextTryMs: runtime.monotonic() };
    } catch {
      // Usually there is no saved file. A license file that can't be read has its own notice.
      this.#waiting = undefined;
    }
  }

  #isTimeToTry({ dueMs, failures, nextTryMs }: Waiting): boolean {
    const { runtime } = this.#parts;
    const hasBecomeDue = failures === 0 && dueMs <= runtime.now();
    return hasBecomeDue || nextTryMs <= runtime.monotonic();
  }

  async #try(waiting: Waiting): Promise<void> {
    const { runtime, logger, loadSaved } = this.#parts;
    try {
      const outcome = await loadSaved?.();
      if (outcome?.kind === 'loaded') {
        logger.info('a pulled license is no longer pending', { outcome: outcome.message });
        this.#waiting = undefined;
        return;
      }
      waiting.dueMs = outcome?.dueMs ?? Infinity;
      waiting.failures = waiting.dueMs <= runtime.now() ? waiting.failures + 1 : 0;
    } catch (error) {
      // The first tries after a start fail until there is a leader, so only a file that is known to be due is a warning.
      const level = waiting.dueMs <= runtime.now() ? 'warn' : 'debug';
      logger[level]('a pulled license could not be loaded', { reason: errorMessage(error) });
      waiting.failures++;
    }
    const retryMs = backoff(waiting.failures - 1, { min: retryMsMin, max: retryMsMax });
    waiting.nextTryMs = runtime.monotonic() + (waiting.failures === 0 ? recheckMs : retryMs);
  }

  #report(): void {
    const { runtime, path } = this.#parts;
    const dueMs = this.#waiting?.dueMs ?? Infinity;
    // A file that still waits after its time needs an administrator after all.
    this.dueText = dueMs !== Infinity && dueMs > runtime.now() ? startText(dueMs) : undefined;
    const text =
      this.dueText === undefined
        ? "The new license downloaded from the vendor needs an administrator's approval."
        : `The new license downloaded from the vendor has fewer seats. The server will load it automatically on ${this.dueText}.`;
    const advice = `The license was saved as ${path}. To see why it is pending and how to load it now, run \`lic license pull\` on the server that downloaded it.`;
    this.notices = this.#waiting === undefined ? [] : [notice('LICENSE_NOT_LOADED', text, { about: 'pulled', advice })];
  }
}
