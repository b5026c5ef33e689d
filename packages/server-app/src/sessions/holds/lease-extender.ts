import type { Ledger } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { leaseExtensionVersion } from '@lic/core/internal/ledger';
import { errorCode } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { PeriodicTask } from '@lic/runtime/internal/async';
import type { MemberContext } from '../../cluster/replica/context.ts';

export interface LeaseExtenderParts extends Pick<MemberContext, 'runtime' | 'logger' | 'propose'> {
  readonly ledger: Pick<Ledger, 'leaseExtensionMs' | 'longestHoldMs' | 'sessionIds'> & {
    session(id: string): { readonly holdMsMax: number } | undefined;
    summary(): { readonly settings: { readonly leaseMs: number } | null; readonly ledgerVersion: number };
  };
  /** How long it takes until all clients have reconnected, ms. */
  readonly returnMs: () => number;
}

/** A shorter extension that would suffice. */
interface Lowering {
  readonly toMs: number;
  /** The monotonic time since which it would have sufficed. */
  readonly sinceMs: number;
  /** The longest hold that a grant is known to have. */
  readonly holdMs: number;
}

const checkMs = 1_000;

/**
 * Extends all leases while so many clients are connected that they could not all reconnect within one lease
 * (guarantee B3 Seats outlast overload). Clients learn of a longer extension once it is in the log.
 * They learn of a shorter one first, and it goes into the log only when all longer leases have expired.
 */
export class LeaseExtender extends PeriodicTask {
  readonly #parts: LeaseExtenderParts;
  #lowering: Lowering | undefined;
  #isExtending = false;

  constructor(parts: LeaseExtenderParts) {
    super(parts.runtime, checkMs);
    this.#parts = parts;
  }

  /** The time that an answer adds to the normal length of a lease, ms. */
  get extensionMs(): number {
    // A failover disconnects all clients, so they count as gone only after one longest hold.
    return this.#lowering !== undefined && this.#holdsSince(this.#lowering) >= 1
      ? this.#lowering.toMs
      : this.#parts.ledger.leaseExtensionMs();
  }

  /** Whether a change of the extension is in flight. */
  get isChanging(): boolean {
    return this.#isExtending;
  }

  protected run(): number {
    this.check();
    return checkMs;
  }

  /** Makes the extension suit this lease, or else the default one. It stays while any call needs it. */
  check(leaseMs?: number): void {
    const { ledger, runtime } = this.#parts;
    const { settings, ledgerVersion } = ledger.summary();
    if (settings === null || ledgerVersion < leaseExtensionVersion || this.#isExtending) return;
    const activeMs = ledger.leaseExtensionMs();
    const neededMs = extensionFor(this.#parts.returnMs(), leaseMs ?? settings.leaseMs);
    const holdMs = ledger.longestHoldMs();
    if (neededMs >= activeMs) {
      this.#lowering = undefined;
      if (neededMs > activeMs) void this.#extend(neededMs);
    } else if (this.#lowering === undefined || neededMs > this.#lowering.toMs || holdMs > this.#lowering.holdMs) {
      this.#lowering = { toMs: neededMs, sinceMs: runtime.monotonic(), holdMs };
    } else if (this.#holdsSince(this.#lowering) >= 2) {
      // Answers carried the longer extension during the first hold, and their leases have expired during the second.
      this.#lower(this.#lowering);
    }
  }

  /** Logs the shorter extension, unless a grant has kept a longer lease from before a reload. O(sessions). */
  #lower(lowering: Lowering): void {
    const { ledger } = this.#parts;
    let holdMs = 0;
    for (const id of ledger.sessionIds()) holdMs = Math.max(holdMs, ledger.session(id)?.holdMsMax ?? 0);
    if (holdMs > lowering.holdMs) this.#lowering = { ...lowering, holdMs };
    else void this.#extend(lowering.toMs);
  }

  /** How many of its holds have passed since the lowering began. */
  #holdsSince({ sinceMs, holdMs }: Lowering): number {
    return (this.#parts.runtime.monotonic() - sinceMs) / holdMs;
  }

  async #extend(byMs: number): Promise<void> {
    const { propose, logger } = this.#parts;
    this.#isExtending = true;
    try {
      await propose({ kind: 'extendLeases', byMs });
      this.#lowering = undefined;
      logger.info('leases are extended because many clients are connected', { byMs });
    } catch (error) {
      logger.debug('leases could not be extended yet', { code: errorCode(error) });
    }
    this.#isExtending = false;
  }
}

/**
 * Returns the extension that lets all clients reconnect, ms. It is a multiple of the lease, so that it changes rarely.
 */
export function extensionFor(returnMs: number, leaseMs: number): number {
  const leases = Math.max(0, Math.ceil((limits.storm.reconnectsPerLease * returnMs) / leaseMs) - 1);
  return Math.min(leases * leaseMs, ledgerLimits.leaseExtensionMsMax);
}
