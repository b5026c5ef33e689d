import type { EndReason, GrantView, LedgerReply } from '@lic/core';
import { errorMessage, type Timer } from '@lic/interfaces';
import { ClientError } from '../errors.ts';
import { type Grant, type GrantParts, HeldGrant, type SeatSource } from '../grant.ts';
import { type Holding, newHolding } from '../logic/grants/holding.ts';
import { runSerially } from '../run-serially.ts';
import type { LedgerTransaction, SeatRequest } from './ledger-transaction.ts';
import type { StoredLedger } from './stored-ledger.ts';

/** How often the latest time is saved while no lease needs it more often, ms. */
const markEveryMs = 60_000;

interface LocalGrant {
  readonly holding: Holding;
  readonly grant: HeldGrant;
  /** When the grant's license and its grace period expire, license time. */
  readonly endMs: number;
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
  readonly #stored: StoredLedger;
  readonly #keepAlive: boolean;
  readonly #source: SeatSource;
  readonly #parts: GrantParts;
  readonly #held = new Map<string, LocalGrant>();
  /** License time of the last saved transaction. */
  #renewedMs = -Infinity;
  #timer: Timer | undefined;
  #isRenewing = false;
  #closed: Promise<void> | undefined;

  constructor(stored: StoredLedger, { runtime, logger, source, keepAlive = false }: LocalGrantsOptions) {
    this.#keepAlive = keepAlive;
    this.#source = source;
    this.#stored = stored;
    this.#parts = {
      runtime,
      logger,
      holds: (holding) => this.#holds(holding),
      stateOf: (holding) => (holding.end !== null ? 'ended' : this.#holds(holding) ? 'holding' : 'lost'),
      wake: () => this.#wake(),
      checkin: async (id) => {
        if (this.#end(id, 'checkedIn') && this.#closed === undefined) await this.#transact();
      },
    };
    this.#arm();
  }

  /** Rejects with `CLOSED`, and with errors of the store. */
  async request(request: SeatRequest): Promise<Outcome> {
    const outcome = this.#closed === undefined ? await this.#transact(request) : undefined;
    // Consumed units are reported even if the license was closed meanwhile.
    if (outcome !== undefined && (this.#closed === undefined || request.kind === 'consume')) return outcome;
    throw new ClientError('CLOSED', 'The license is closed. Open it again with openLicense.');
  }

  close(): Promise<void> {
    this.#timer?.cancel();
    this.#closed ??= runSerially(this, () => {
      for (const id of this.#held.keys()) this.#end(id, 'checkedIn');
      return this.#stored.transact((transaction) => transaction.leave());
    }).catch((error: unknown) => this.#warn(error));
    return this.#closed;
  }

  #transact(request?: SeatRequest): Promise<Outcome> {
    return runSerially(this, async () => {
      const { transaction, gone, reply } = await this.#stored.transact((transaction) => ({
        transaction,
        gone: this.#reconcile(transaction),
        reply: request && transaction.request(request),
      }));
      this.#emitDueEvents();
      for (const [id, reason] of gone) this.#end(id, reason);
      this.#renewedMs = transaction.atMs;
      this.#emitDueEvents();
      const views = reply?.kind === 'granted' ? [reply.grant, ...(reply.more ?? [])] : [];
      const grants = views.map((view) => this.#add(view, transaction));
      this.#arm();
      return { reply, grants };
    });
  }

  /** Checks in the grants that the product has released. Returns the product's grants that the ledger has ended. */
  #reconcile(transaction: LedgerTransaction): ReadonlyMap<string, EndReason> {
    const gone = new Map<string, EndReason>([...this.#held.keys()].map((id) => [id, 'reclaimed']));
    for (const { id, ending } of transaction.grants()) {
      if (!this.#held.has(id)) transaction.request({ kind: 'checkin', grant: id });
      else if (ending === undefined) gone.delete(id);
      else gone.set(id, ending.reason);
    }
    return gone;
  }

  #add(view: GrantView, { ledger }: LedgerTransaction): Grant {
    const { feature, version } = view.takes ?? view;
    const pool = ledger.pools().find((one) => one.feature === feature && one.version === version);
    const license = ledger.license();
    const holding = { ...newHolding(view), licensee: license?.licensee, licenseId: license?.id, source: this.#source };
    const grant = new HeldGrant(holding, this.#parts);
    this.#held.set(view.id, { holding, grant, endMs: pool?.graceUntilMs ?? view.expiresAtMs ?? Infinity });
    return grant;
  }

  /** Returns whether the grant was held. */
  #end(id: string, code: EndReason): boolean {
    const held = this.#held.get(id);
    if (held === undefined) return false;
    this.#held.delete(id);
    held.holding.end = { code };
    held.grant.handle({ type: 'ended', code });
    return true;
  }

  #holds(holding: Holding): boolean {
    const held = this.#held.get(holding.id);
    return held?.holding === holding && this.#stored.nowMs() < this.#heldUntilMs(held);
  }

  #heldUntilMs({ holding, endMs }: LocalGrant): number {
    return Math.min(endMs, this.#renewedMs + holding.leaseMs);
  }

  /** Emits the events that are due by the clocks. */
  #emitDueEvents(): void {
    for (const { holding, grant, endMs } of this.#held.values()) {
      if (this.#stored.nowMs() >= endMs) this.#end(holding.id, 'expired');
      else if (holding.isLost === this.#holds(holding)) {
        holding.isLost = !holding.isLost;
        grant.handle({ type: holding.isLost ? 'lost' : 'resumed' });
      }
    }
  }

  #wake(): void {
    this.#emitDueEvents();
    this.#arm();
    if (this.#isRenewing || this.#closed !== undefined) return;
    this.#isRenewing = true;
    void this.#transact()
      .catch((error: unknown) => this.#warn(error))
      .finally(() => {
        this.#isRenewing = false;
      });
  }

  #arm(): void {
    this.#timer?.cancel();
    if (this.#closed !== undefined) return;
    const nowMs = this.#stored.nowMs();
    let waitMs = markEveryMs;
    for (const held of this.#held.values()) {
      const eventMs = held.holding.isLost ? held.endMs : this.#heldUntilMs(held);
      waitMs = Math.min(waitMs, held.holding.leaseMs / 4, eventMs - nowMs);
    }
    const keepAlive = this.#keepAlive && this.#held.size > 0;
    this.#timer = this.#parts.runtime.setTimer(Math.max(1, waitMs), () => this.#wake(), { keepAlive });
  }

  #warn(error: unknown): void {
    this.#parts.logger.warn('the license store could not be written', { reason: errorMessage(error) });
  }
}
