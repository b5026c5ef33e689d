import type { Ledger, LedgerEvent, QueueView } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { serviceLimitsVersion } from '@lic/core/internal/ledger';
import { KeyedCounter, limits } from '@lic/overload';
import { clientLimit, type LimitedOptions } from '../../edge/client-limits.ts';

type SharesLedger = Pick<Ledger, 'queueOf' | 'queueNameOf' | 'summary'>;

type CountedEntry = Pick<QueueView, 'id' | 'session' | 'feature' | 'limit'>;

/**
 * Enforces the quotas of each address in one term: its sessions and its queue entries. Sessions from before the term
 * count once they have resumed. Requests that are in flight when a quota is reached may exceed it.
 */
export class AddressShares {
  readonly #ledger: SharesLedger;
  readonly #options: LimitedOptions;
  readonly #addresses = new Map<string, string>();
  readonly #sessions = new KeyedCounter();
  /** The number of queued checkouts for each pair of an address and a queue. */
  readonly #waiting = new KeyedCounter();
  /** The same for checkouts that wait or have waited for a limit, which have a quota of their own. */
  readonly #limitWaiters = new KeyedCounter();
  /** The ids of the entries that `#limitWaiters` counts. */
  readonly #limitEntries = new Set<string>();

  /** The limits are read each time, since they may change while the server runs. */
  constructor(ledger: SharesLedger, options: LimitedOptions) {
    this.#ledger = ledger;
    this.#options = options;
  }

  /** Whether one more session may begin at the address. */
  mayOpen(address: string): boolean {
    return this.#sessions.get(address) < clientLimit(this.#options, 'sessionsPerAddress');
  }

  /** Whether the clients at the address may queue one more checkout of the feature. */
  mayWait(address: string, feature: string): boolean {
    const key = this.#queueKey(address, feature);
    return (
      this.#waiting.get(key) < this.#waitingMax && this.#limitWaiters.get(key) < limits.quotas.limitWaitersPerAddress
    );
  }

  /** Whether the session has been bound to a connection in this term. */
  knows(session: string): boolean {
    return this.#addresses.has(session);
  }

  /** Counts a session that is bound to a connection of the address. */
  bound(session: string, address: string): void {
    const before = this.#addresses.get(session);
    if (before === address) return;
    if (before !== undefined) this.#count(session, before, -1);
    this.#addresses.set(session, address);
    this.#count(session, address, 1);
  }

  applied(event: LedgerEvent): void {
    switch (event.kind) {
      case 'queued':
        this.#countEntry(event.entry, 1);
        break;
      case 'unqueued':
        this.#countEntry(event.entry, -1);
        break;
      case 'granted':
        if (event.fromQueue)
          this.#countEntry({ session: event.grant.session, feature: event.grant.feature, id: event.place ?? '' }, -1);
        break;
      case 'sessionEnded': {
        const address = this.#addresses.get(event.session);
        if (address === undefined) break;
        this.#addresses.delete(event.session);
        this.#sessions.add(address, -1);
        break;
      }
      default:
    }
  }

  /** While an upgrade is held, queues are shorter, and the default is the same fraction of them. */
  get #waitingMax(): number {
    const limit = clientLimit(this.#options, 'waitingPerAddress');
    const isConfigured = this.#options.clientLimits?.waitingPerAddress !== undefined;
    if (isConfigured || this.#ledger.summary().ledgerVersion >= serviceLimitsVersion) return limit;
    return (limit * ledgerLimits.smallQueuePerFeatureMax) / ledgerLimits.queuePerFeatureMax;
  }

  #count(session: string, address: string, change: 1 | -1): void {
    this.#sessions.add(address, change);
    for (const entry of this.#ledger.queueOf(session)) this.#countEntry(entry, change);
  }

  #countEntry({ id, session, feature, limit }: CountedEntry, change: 1 | -1): void {
    const address = this.#addresses.get(session);
    if (address === undefined) return;
    if (change === 1 && limit !== undefined) this.#limitEntries.add(id);
    const counter = this.#limitEntries.has(id) ? this.#limitWaiters : this.#waiting;
    counter.add(this.#queueKey(address, feature), change);
    if (change === -1) this.#limitEntries.delete(id);
  }

  /** Features that share pools have one queue. */
  #queueKey(address: string, feature: string): string {
    return `${address} ${this.#ledger.queueNameOf(feature)}`;
  }
}
