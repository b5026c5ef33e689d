import type { AssignableView, Ledger } from '@lic/core';
import { errorCode, type Timer } from '@lic/interfaces';
import { limits } from '@lic/overload';
import type { SignerGuard } from '../../cluster/license/signer-guard.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import type { SessionTable } from '../table/session-table.ts';

export interface SeatAssignerParts
  extends Pick<MemberContext, 'runtime' | 'logger' | 'propose' | 'isHalted' | 'isOverloaded'> {
  readonly ledger: Pick<Ledger, 'assignable' | 'queue' | 'queueHeads' | 'queueNameOf' | 'summary'>;
  readonly signerGuard: Pick<SignerGuard, 'admits'>;
  readonly table: SessionTable;
}

/**
 * How long a new leader waits for the head of a queue to resume before it serves the next entry, ms
 * (guarantee Q3 Queue order).
 */
const headResumeMs = 1_000;
const retryMs = 100;

/**
 * Assigns freed seats to queued checkouts, with one command each. The ledger checks again whether the checkout can be
 * granted.
 */
export class SeatAssigner {
  readonly #parts: SeatAssignerParts;
  /** The assignments in flight by queue entry, each with the connection that its session had when it was proposed. */
  readonly #assigning = new Map<string, { readonly session: string; readonly link: ClientLink | undefined }>();
  /**
   * For each feature, the number of commands in flight that may add a servable entry to its queue: checkouts that may
   * wait, and resumes of waiting sessions. A later checkout must not overtake them.
   */
  readonly #entering = new Map<string, number>();
  #timer: Timer | undefined;
  #haltedTimer: Timer | undefined;
  #isHeadAwaited = true;
  #isStopped = false;
  #ledgerVersion: number;

  constructor(parts: SeatAssignerParts) {
    this.#parts = parts;
    this.#ledgerVersion = parts.ledger.summary().ledgerVersion;
    this.#awaitHead(limits.storm.graceMsMax);
  }

  /**
   * Gives the head of each queue time to resume. The wait is extended while the server is overloaded, since that
   * client's resume may be among the unread messages.
   */
  #awaitHead(leftMs: number): void {
    const check = (): void => {
      this.#isHeadAwaited = leftMs > headResumeMs && this.#parts.isOverloaded();
      if (this.#isHeadAwaited) this.#awaitHead(leftMs - headResumeMs);
      else this.serve();
    };
    this.#timer = this.#parts.runtime.setTimer(headResumeMs, check, { keepAlive: false });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#haltedTimer?.cancel();
  }

  /** Called before a command is proposed that may add a servable checkout to the queue of this feature. */
  entering(feature: string): void {
    this.#entering.set(feature, (this.#entering.get(feature) ?? 0) + 1);
  }

  /** Called when the outcome of a command that {@link SeatAssigner.entering} has announced is known. */
  entered(feature: string): void {
    const left = (this.#entering.get(feature) ?? 0) - 1;
    if (left > 0) this.#entering.set(feature, left);
    else this.#entering.delete(feature);
  }

  /** Whether a new checkout may overtake the queue of the feature, because no queued checkout can be served now. */
  mayPass(feature: string): boolean {
    const { ledger, table } = this.#parts;
    if (this.#isHeadAwaited || ledger.summary().queued === 0) return false;
    // Features that share pools have one queue.
    const name = ledger.queueNameOf(feature);
    for (const other of this.#entering.keys()) if (ledger.queueNameOf(other) === name) return false;
    for (const entry of ledger.queue(feature)) if (table.isBound(entry.session)) return false;
    return true;
  }

  /**
   * Assigns free seats. Called when a seat may have become free, when a session was bound, and when a checkout was
   * queued.
   */
  serve(): void {
    const { ledger } = this.#parts;
    if (this.#isStopped || ledger.summary().queued === 0) return;
    if (this.#parts.isHalted()) {
      this.#haltedTimer ??= this.#parts.runtime.setTimer(
        headResumeMs,
        () => {
          this.#haltedTimer = undefined;
          this.serve();
        },
        { keepAlive: false },
      );
      return;
    }
    const leading = this.#isHeadAwaited ? this.#entriesBeforeAbsent() : undefined;
    for (const entry of ledger.assignable((session) => this.#mayServe(session))) {
      if (this.#assigning.has(entry.id) || leading?.has(entry.id) === false) continue;
      this.#assigning.set(entry.id, { session: entry.session, link: this.#parts.table.bindingOf(entry.session)?.link });
      void this.#assign(entry);
    }
  }

  /** A raise of the ledger version has no event, but the new rules may have a seat for a queued checkout. */
  serveIfVersionRaised(): void {
    const { ledgerVersion } = this.#parts.ledger.summary();
    if (ledgerVersion === this.#ledgerVersion) return;
    this.#ledgerVersion = ledgerVersion;
    this.serve();
  }

  /** The connection for which a seat is being assigned to this session. It may have ended meanwhile. */
  linkBeingServed(session: string): ClientLink | undefined {
    return [...this.#assigning.values()].find((one) => one.session === session)?.link;
  }

  #mayServe(session: string): boolean {
    const binding = this.#parts.table.bindingOf(session);
    return binding !== undefined && this.#parts.signerGuard.admits(binding.link);
  }

  /** The ids of each queue's entries up to the first unbound one, which becomes the head once they are served. */
  #entriesBeforeAbsent(): Set<string> {
    const { ledger, table } = this.#parts;
    const ids = new Set<string>();
    for (const head of ledger.queueHeads())
      for (const { id, session } of ledger.queue(head.feature)) {
        if (!table.isBound(session)) break;
        ids.add(id);
      }
    return ids;
  }

  async #assign(entry: AssignableView): Promise<void> {
    const { propose, table, logger, runtime } = this.#parts;
    try {
      const epoch = table.bindingOf(entry.session)?.epoch ?? 0;
      const from = entry.pool === undefined ? {} : { pool: entry.pool };
      await propose({ kind: 'assign', entry: entry.id, epoch, ...from });
    } catch (error) {
      logger.debug('a freed seat could not be assigned', { entry: entry.id, code: errorCode(error) });
      runtime.setTimer(retryMs, () => this.serve(), { keepAlive: false });
      return;
    } finally {
      this.#assigning.delete(entry.id);
    }
    this.serve();
  }
}
