import { type DenialCode, type DenialCodeEntry, denialCodes } from '@lic/core';
import type { SessionMessage } from '@lic/protocol';
import type { MemberContext } from '../cluster/replica/context.ts';
import type { ClientLink } from '../edge/clients/client-link.ts';
import type { CrashedProcesses } from './crashed-processes.ts';
import {
  forecastDenial,
  isSeatRequest,
  itemsOf,
  type SeatRequest,
  type Supposition,
  shortageOf,
} from './seat-request.ts';
import type { RequestContext } from './session-commands.ts';
import type { LicenseSource } from './session-hooks.ts';

interface LastChanceParts extends Pick<MemberContext, 'ledger' | 'signerGuard'> {
  readonly licenseSource: LicenseSource | undefined;
  readonly crashes: Pick<CrashedProcesses, 'isEmpty' | 'hasPredecessor' | 'free'>;
  readonly contextOf: (features: readonly string[], link: ClientLink) => RequestContext;
  /** Proposes a request before its first `await`, and answers it. */
  readonly serve: (link: ClientLink, message: SessionMessage) => Promise<void>;
}

/** What a request has to wait for; undefined if it can be proposed at once. */
type Chance = Promise<void> | undefined;

/**
 * Holds back a request that would be denied, until the seats of its crashed predecessors are reclaimed, or else a
 * newer license has been asked for. The request is not in the log meanwhile, so no denial is recorded that either
 * has made false, and it still runs exactly once (I5).
 */
export class LastChance {
  readonly #parts: LastChanceParts;
  /** For each session with a request that is held back: resolves once its newest request is proposed. */
  readonly #held = new Map<string, Promise<unknown>>();
  /** The seats or units that unanswered requests ask for, by the name of their queue. */
  readonly #asked = new Map<string, number>();

  constructor(parts: LastChanceParts) {
    this.#parts = parts;
  }

  /** Serves a request, now or after its last chance. */
  request(link: ClientLink, message: SessionMessage): Promise<void> {
    const { licenseSource, crashes } = this.#parts;
    const mayHaveChance = licenseSource !== undefined || !crashes.isEmpty;
    if (mayHaveChance && isSeatRequest(message)) return this.#serveAfterChance(link, message);
    return this.#serveInOrder(link, message, undefined);
  }

  /** Called for each denial. The forecast omits the terms of borrowing, so the next attempt finds the license. */
  denied(code: DenialCode): void {
    if (mayPurchaseHelp(code)) void this.#parts.licenseSource?.beforeDenial();
  }

  async #serveAfterChance(link: ClientLink, message: SeatRequest): Promise<void> {
    const queue = this.#parts.ledger.queueNameOf(message.feature);
    const askedBefore = this.#asked.get(queue) ?? 0;
    const askForLicense = (): Chance => this.#askForLicense(link, message, askedBefore);
    const chance =
      this.#freePredecessors(link, message, askedBefore)?.then((hasFreed) =>
        hasFreed ? undefined : askForLicense(),
      ) ?? askForLicense();
    this.#count(queue, message.count);
    try {
      await this.#serveInOrder(link, message, chance);
    } finally {
      this.#count(queue, -message.count);
    }
  }

  /** The ledger refuses a sequence number that skips one, so later requests of the same session wait as well. */
  #serveInOrder(link: ClientLink, message: SessionMessage, chance: Chance): Promise<void> {
    const { serve, signerGuard } = this.#parts;
    const earlier = this.#held.get(message.session);
    if (earlier === undefined && chance === undefined) return serve(link, message);
    const proposed = Promise.all([earlier, chance]).then(() => {
      if (this.#held.get(message.session) === proposed) this.#held.delete(message.session);
      // A client whose connection has ended repeats its request, which must not find a stored denial. And a new license
      // may have a signer that this client has not verified.
      const isAdmitted = !isSeatRequest(message) || (link.isOpen && signerGuard.admits(link));
      // The object keeps the next request from waiting for this answer.
      return { answered: isAdmitted ? serve(link, message) : undefined };
    });
    this.#held.set(message.session, proposed);
    return proposed.then(({ answered }) => answered);
  }

  /** Asks the client about its predecessors if the request would be denied or queued. See `CrashedProcesses.free`. */
  #freePredecessors(link: ClientLink, message: SeatRequest, askedBefore: number): Promise<boolean> | undefined {
    const { ledger, crashes } = this.#parts;
    if (crashes.isEmpty || message.t === 'consume') return undefined;
    const user = (message.opening ?? ledger.session(message.session))?.user;
    if (user === undefined || !crashes.hasPredecessor(link, user)) return undefined;
    const forecast = (asked: number) => this.#forecast(link, message, { askedBefore: asked, hasBorrowTerms: true });
    // Whichever code the sum with the requests in flight gets, it means that they may take the free seats.
    const code = forecast(0) ?? (askedBefore > 0 && forecast(askedBefore) !== undefined ? 'NO_SEATS' : undefined);
    const shortage = code && shortageOf(code, itemsOf(message));
    return shortage && crashes.free(link, user, shortage);
  }

  /** Asks for a newer license if the request would be denied. */
  #askForLicense(link: ClientLink, message: SeatRequest, askedBefore: number): Chance {
    const { licenseSource } = this.#parts;
    if (licenseSource === undefined) return undefined;
    const code = this.#forecast(link, message, { askedBefore, hasBorrowTerms: false });
    if (code === undefined || !mayPurchaseHelp(code)) return undefined;
    if (!this.#canQueue(link, message)) return licenseSource.beforeDenial();
    licenseSource.onQueued();
    return undefined;
  }

  /** A checkout that may wait takes its place in the queue at once, and a new license serves the queue. */
  #canQueue(link: ClientLink, message: SeatRequest): boolean {
    if (message.t !== 'checkout' || (message.waitMs ?? 0) === 0) return false;
    // Together with the requests in flight, its count may exceed the license, although it can be queued by itself.
    const code = this.#forecast(link, message, { askedBefore: 0, hasBorrowTerms: false });
    return code === undefined || code === 'NO_SEATS';
  }

  #forecast(
    link: ClientLink,
    message: SeatRequest,
    supposed: Pick<Supposition, 'askedBefore' | 'hasBorrowTerms'>,
  ): DenialCode | undefined {
    const { ledger, contextOf } = this.#parts;
    const { isPastQueue, credential } = contextOf([message.feature], link);
    return forecastDenial(ledger, message, { ...supposed, address: link.address, isPastQueue, credential });
  }

  #count(queue: string, change: number): void {
    const asked = (this.#asked.get(queue) ?? 0) + change;
    if (asked === 0) this.#asked.delete(queue);
    else this.#asked.set(queue, asked);
  }
}

function mayPurchaseHelp(code: DenialCode): boolean {
  const { source, needsSeats }: DenialCodeEntry = denialCodes[code];
  return source === 'license' || needsSeats === true;
}
