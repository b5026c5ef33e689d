import { isLicError, LicError } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import type { TenureHolder } from '../hosting-storage.ts';
import type { CustomerChange, CustomerMark, Operation, StoreEpoch } from './shared-store.ts';

interface TenureWriterParts {
  readonly label: string;
  readonly term: number;
  readonly token: string;
  readonly epoch: StoreEpoch;
  readonly holder: TenureHolder;
  readonly send: (change: CustomerChange) => Promise<boolean>;
  /** Called when somebody begins to wait for {@link TenureWriter.confirm}. */
  readonly onConfirmWanted: (writer: TenureWriter) => void;
  /** Called when a write was refused or has failed. It must end the tenure. */
  readonly onFailed: (writer: TenureWriter, error: unknown) => void;
}

/**
 * Writes one customer's changes under the token of a takeover, one at a time. The first that fails ends the tenure,
 * unless it has only found no room.
 */
export class TenureWriter {
  readonly #parts: TenureWriterParts;
  readonly #queue = new SerialQueue();
  /** Rejects the calls in flight, so that a server can stop while the store is silent. */
  readonly #rejections = new Set<(error: unknown) => void>();
  /** Those who wait for a confirmation, oldest first. */
  readonly #unconfirmed: (() => void)[] = [];
  #isReleasing = false;
  #hasEnded = false;
  #hasLackedRoom = false;
  /** The log has at least this many entries, unless the store has lost commits. */
  lastIndex = 0;

  constructor(parts: TenureWriterParts) {
    this.#parts = parts;
  }

  get mark(): CustomerMark {
    const { label, term, token } = this.#parts;
    return { label, term, token, lastIndex: this.lastIndex };
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** The number of calls of {@link confirm} that wait. */
  get unconfirmed(): number {
    return this.#unconfirmed.length;
  }

  /** Resolves once the change is durable. */
  write(operation: Operation): Promise<void> {
    return this.unlessEnded(() => this.#queue.run(() => this.#write(operation)));
  }

  /** Resolves once a write that began after this call has found the token valid (guarantee L2). */
  confirm(): Promise<void> {
    return this.unlessEnded(
      () =>
        new Promise((resolve) => {
          this.#unconfirmed.push(resolve);
          this.#parts.onConfirmWanted(this);
        }),
    );
  }

  /** Resolves the oldest calls of {@link confirm}. */
  confirmed(count: number): void {
    for (const resolve of this.#unconfirmed.splice(0, count)) resolve();
  }

  /** Rejects as soon as the tenure ends, even if the call goes on. */
  unlessEnded<Result>(call: () => Promise<Result>): Promise<Result> {
    if (this.#hasEnded) return Promise.reject(this.#endError());
    return new Promise((resolve, reject) => {
      this.#rejections.add(reject);
      void call()
        .then(resolve, reject)
        .finally(() => this.#rejections.delete(reject));
    });
  }

  /** Clears the token in the store. It also works after the end, since the row may still name this process. */
  async release(isInUse: boolean): Promise<void> {
    this.#isReleasing = true;
    // The end of the usage record may be only in the log. A process wakes a customer that is in use, and so completes it.
    await this.#queue.run(() => this.#send({ kind: 'release', isInUse: isInUse || this.#hasLackedRoom }));
  }

  /** Fails all calls, and tells the holder unless that has released the customer. Idempotent. */
  end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#unconfirmed.length = 0;
    if (!this.#isReleasing) this.#parts.holder.onEnded();
    for (const reject of this.#rejections) reject(this.#endError());
  }

  async #write(operation: Operation): Promise<void> {
    if (this.#hasEnded) throw this.#endError();
    // A check that runs during the write must not take the shorter log for a loss.
    if (operation.kind === 'erase') this.lastIndex = 0;
    if (operation.kind === 'cutLog') this.lastIndex = operation.lastIndex;
    try {
      if (!(await this.#send(operation))) throw this.#endError();
    } catch (error) {
      if (isLicError(error, 'STORE_FULL')) this.#hasLackedRoom = true;
      else this.#parts.onFailed(this, error);
      throw error;
    }
    if (operation.kind === 'append' || operation.kind === 'cutLog') this.lastIndex += operation.entries.length;
  }

  #send(operation: Operation): Promise<boolean> {
    const { label, epoch, token, holder, send } = this.#parts;
    const holdMs = holder.holdMs();
    return send({ label, epoch, token, holdMs: holdMs === undefined ? undefined : Math.ceil(holdMs), operation });
  }

  #endError(): LicError {
    const { label } = this.#parts;
    return new LicError('STORE_IN_USE', `This process no longer owns the customer ${label}.`, {
      retryable: true,
      details: { label },
    });
  }
}
