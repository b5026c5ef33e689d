import type { EndReason, GrantView, LedgerReply, License } from '@lic/core';
import { errorMessage, LicError, type Timer } from '@lic/interfaces';
import { ClientError } from '../errors/errors.ts';
import { type Grant, type GrantParts, HeldGrant, type SeatSource } from '../grants/grant.ts';
import { type Holding, newHolding } from '../logic/grants/holding.ts';
import { closeAgainWaitMs, closeWaitMs } from '../logic/timing.ts';
import { runSerially } from '../stores/run-serially.ts';
import { grantsIn, type LedgerTransaction, poolOf, type SeatRequest } from './ledger-transaction.ts';
import type { StoredLedger } from './stored-ledger.ts';

/** The longest interval between two renewals, so that the store knows the last use even with a long lease, ms. */
const renewalMsMax = 60_000;
/** How many renewals a confirmation tries, if half of the lease has passed before each one is saved. */
const confirmingRenewalsMax = 3;

interface LocalGrant {
  readonly holding: Holding;
  readonly grant: HeldGrant;
  /** The grant in the last transaction's ledger. */
  view: GrantView;
  /** When the grant's license and its grace period expire, license time. */
  endMs: number;
}

interface LocalGrantsOptions extends Pick<GrantParts, 'runtime' | 'logger'> {
  readonly source: SeatSource;
  /** Whether grants keep the process alive, as those of servers do. */
  readonly keepAlive?: boolean;
}

/** The reply to a request, and the grants that it made. */
export interface Outcome {
  readonly reply: LedgerReply | undefined;
  readonly grants: readonly Grant[];
}

/**
 * The grants of one opened license. They have leases like those of a server (guarantee L1 Lease),
 * which each transaction on the store renews.
 */
export class LocalGrants {
  /** The source of new grants. */
  source: SeatSource;
  readonly #stored: StoredLedger;
  readonly #options: LocalGrantsOptions;
  readonly #held = new Set<LocalGrant>();
  readonly #disposals = { isOverdue: false };
  /** The controller that aborts pending writes when `close` times out. */
  readonly #abandoned = new AbortController();
  /** License time of the last saved transaction. */
  #renewedMs = -Infinity;
  #timer: Timer | undefined;
  /** When the timer is due, monotonic ms. */
  #timerAtMs = Infinity;
  #isRenewing = false;
  /** The renewal that operations wait for before they start. */
  #confirmation: Promise<void> | undefined;
  /** Removes the exit handler, which is installed while the store has seats of this client. */
  #cancelExit: (() => void) | undefined;
  /** How many seats of this client the store has. */
  #storedSeats = 0;
  #closed: Promise<void> | undefined;

  constructor(stored: StoredLedger, options: LocalGrantsOptions) {
    this.source = options.source;
    this.#stored = stored;
    this.#options = options;
  }

  /** Runs a request in a transaction. Rejects with `CLOSED`, `CLOCK_SET_BACK`, and errors of the store. */
  async request(request: SeatRequest): Promise<Outcome> {
    const outcome = await runSerially(this, async () => (this.#closed ? undefined : this.#transact(request)));
    // Consumed units are reported even if the license was closed meanwhile.
    if (outcome !== undefined && (this.#closed === undefined || request.kind === 'consume')) return outcome;
    throw licenseClosed();
  }

  /** Continues with another verified edition of the license, under which the held seats are renewed immediately. */
  replace(license: License, source: SeatSource): void {
    this.source = source;
    this.#stored.replace(license);
    this.#wake();
  }

  /** Checks in all grants. Resolves within `closeWaitMs`, however slow the store is. */
  close(): Promise<void> {
    this.#timer?.cancel();
    this.#closed ??= new Promise((resolve) => {
      const timer = this.#options.runtime.setTimer(this.#disposals.isOverdue ? closeAgainWaitMs : closeWaitMs, () => {
        this.#abandoned.abort(licenseClosed());
        resolve();
      });
      void this.#release().then(() => {
        timer.cancel();
        resolve();
      });
    });
    for (const held of this.#held) this.#checkIn(held);
    return this.#closed;
  }

  /** Removes ended seats from the store. One transaction serves all seats that have ended by its turn. */
  #release(): Promise<void> {
    return runSerially(this, async () => {
      if (this.#storedSeats > this.#held.size) await this.#transact();
    }).catch((error: unknown) => this.#warn(error));
  }

  async #transact(request?: SeatRequest): Promise<Outcome> {
    const held = [...this.#held];
    const hadSeats = this.#storedSeats > 0;
    const { signal } = this.#abandoned;
    const { transaction, renewed, reply } = await this.#stored.transact({ held, hadSeats, request, signal });
    const views = grantsIn(reply);
    this.#noteStored(renewed.filter((view) => typeof view !== 'string').length + views.length);
    for (const [at, one] of held.entries()) {
      const view = renewed[at]!;
      if (typeof view === 'string') continue;
      // A new edition or a corrected clock moves the expiry.
      Object.assign(one, { view, endMs: endOf(view, transaction) });
      Object.assign(one.holding, { expiresAtMs: view.expiresAtMs });
    }
    this.#emitDueEvents();
    for (const [at, reason] of renewed.entries()) if (typeof reason === 'string') this.#end(held[at]!, reason);
    this.#renewedMs = transaction.atMs;
    this.#emitDueEvents();
    const grants = this.#closed === undefined ? views.map((view) => this.#add(view, transaction)) : [];
    this.#arm();
    return { reply, grants };
  }

  #noteStored(seats: number): void {
    this.#storedSeats = seats;
    if (seats > 0) {
      this.#cancelExit ??= this.#options.runtime.onExit?.(() => this.#stored.leaveAtExit());
      return;
    }
    this.#cancelExit?.();
    this.#cancelExit = undefined;
  }

  #add(view: GrantView, transaction: LedgerTransaction): Grant {
    const { runtime, logger } = this.#options;
    const license = transaction.ledger.license();
    const holding = { ...newHolding(view), licensee: license?.licensee, licenseId: license?.id, source: this.source };
    const grant = new HeldGrant(holding, {
      runtime,
      logger,
      disposals: this.#disposals,
      holds: () => this.#holds(held),
      stateOf: () => (holding.end !== null ? 'ended' : this.#holds(held) ? 'holding' : 'lost'),
      wake: () => this.#wake(),
      checkin: async () => {
        if (!this.#held.has(held)) return;
        this.#checkIn(held);
        await this.#release();
      },
      leases: {
        isFresh: () => this.#isFresh(held),
        confirm: (_, signal) => this.#confirm(held, signal),
        blockedMs: () => Math.max(0, runtime.monotonic() - this.#timerAtMs),
      },
    });
    const held: LocalGrant = { holding, grant, view, endMs: endOf(view, transaction) };
    this.#held.add(held);
    return grant;
  }

  #isFresh(held: LocalGrant): boolean {
    return this.#holds(held) && this.#stored.nowMs() <= this.#renewedMs + held.holding.leaseMs / 2;
  }

  /** The store may hang. A caller that stops waiting finds its signal aborted, or its grant ended. */
  #confirm(held: LocalGrant, signal: AbortSignal | undefined): Promise<void> {
    if (this.#confirmation === undefined) {
      const renewal = runSerially(this, () => this.#renewUntilFresh(held));
      this.#confirmation = settledOrAborted(renewal, this.#abandoned.signal).finally(() => {
        this.#confirmation = undefined;
      });
    }
    return settledOrAborted(this.#confirmation, signal);
  }

  async #renewUntilFresh(held: LocalGrant): Promise<void> {
    for (let renewals = 0; this.#held.has(held) && !this.#isFresh(held); renewals++) {
      if (renewals === confirmingRenewalsMax)
        throw new LicError(
          'STORE_FAILED',
          'Each write to the license store takes more than half of the lease. Check for a slow disk, or a blocked thread in this program.',
        );
      await this.#transact();
    }
  }

  /** Ends a grant for the product, after the `lost` that a blocked thread has delayed (guarantee L4 Lost). */
  #checkIn(held: LocalGrant): void {
    const { holding, grant } = held;
    if (!holding.isLost && !this.#holds(held)) {
      holding.isLost = true;
      grant.handle({ type: 'lost' });
    }
    this.#end(held, 'checkedIn');
  }

  #end(held: LocalGrant, code: EndReason): void {
    if (!this.#held.delete(held)) return;
    held.holding.end = { code };
    held.grant.handle({ type: 'ended', code });
  }

  #holds(held: LocalGrant): boolean {
    return this.#held.has(held) && this.#stored.nowMs() < this.#heldUntilMs(held);
  }

  #heldUntilMs({ holding, endMs }: LocalGrant): number {
    return Math.min(endMs, this.#renewedMs + holding.leaseMs);
  }

  /** Emits the events that are due by the clocks. */
  #emitDueEvents(): void {
    for (const held of this.#held) {
      const { holding, grant, endMs } = held;
      if (this.#stored.nowMs() >= endMs) this.#end(held, 'expired');
      else if (holding.isLost === this.#holds(held)) {
        holding.isLost = !holding.isLost;
        grant.handle({ type: holding.isLost ? 'lost' : 'resumed' });
      }
    }
  }

  #wake(): void {
    this.#emitDueEvents();
    this.#arm();
    if (this.#isRenewing || this.#storedSeats === 0 || this.#closed !== undefined) return;
    this.#isRenewing = true;
    void runSerially(this, () => this.#transact())
      .catch((error: unknown) => this.#warn(error))
      .finally(() => {
        this.#isRenewing = false;
      });
  }

  #arm(): void {
    this.#timer?.cancel();
    if (this.#closed !== undefined || this.#held.size === 0) return;
    const { runtime, keepAlive = false } = this.#options;
    const nowMs = this.#stored.nowMs();
    let waitMs = Infinity;
    for (const held of this.#held) {
      const eventMs = held.holding.isLost ? held.endMs : this.#heldUntilMs(held);
      waitMs = Math.min(waitMs, held.holding.leaseMs / 4, renewalMsMax, eventMs - nowMs);
    }
    this.#timerAtMs = runtime.monotonic() + waitMs;
    this.#timer = runtime.setTimer(Math.max(1, waitMs), () => this.#wake(), { keepAlive });
  }

  #warn(error: unknown): void {
    this.#options.logger.warn('the license store could not be written', { reason: errorMessage(error) });
  }
}

const licenseClosed = (): ClientError =>
  new ClientError('CLOSED', 'This license object is closed. Call openLicense again.');

function endOf(view: GrantView, { ledger }: LedgerTransaction): number {
  const { feature, version } = poolOf(view);
  const pool = ledger.pools().find((one) => one.feature === feature && one.version === version);
  return pool?.graceUntilMs ?? view.expiresAtMs ?? Infinity;
}

/** Settles as `work` does, or resolves when the signal aborts. */
function settledOrAborted(work: Promise<void>, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    const stop = (): void => resolve();
    signal?.addEventListener('abort', stop);
    void work.then(resolve, reject).finally(() => signal?.removeEventListener('abort', stop));
  });
}
