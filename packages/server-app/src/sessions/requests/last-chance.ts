import type { DenialCode, DenialCodeEntry } from '@lic/core';
import { denialCodes } from '@lic/core/internal/ledger';
import type { SessionMessage } from '@lic/protocol/internal';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import type { CrashedProcesses } from '../crashes/crashed-processes.ts';
import type { LicenseSource } from './request-hooks.ts';
import type { RequestProposer } from './request-proposer.ts';
import {
  forecastDenial,
  isSeatRequest,
  itemsOf,
  type SeatRequest,
  type Supposition,
  shortageOf,
} from './seat-request.ts';

interface LastChanceParts extends Pick<MemberContext, 'ledger'> {
  readonly licenseSource: LicenseSource | undefined;
  readonly crashes: Pick<CrashedProcesses, 'isEmpty' | 'hasPredecessor' | 'free' | 'freeUnneeded'>;
  readonly proposer: Pick<RequestProposer, 'contextOf'>;
}

/** The last chance of one request. */
interface Chance {
  /** What the request has to wait for; undefined if it can be proposed immediately. */
  readonly ready: Promise<void> | undefined;
  /** Called once the request is answered. Until then, its seats count in the forecasts for other requests. */
  end(): void;
}

/**
 * Holds back a request that would be denied, until the seats of its crashed predecessors are reclaimed, or else a
 * newer license has been asked for. The request is not in the log meanwhile, so no denial is recorded that either
 * has made false, and it still runs exactly once (I5).
 */
export class LastChance {
  readonly #parts: LastChanceParts;
  /** The seats or units that unanswered requests ask for, by the name of their queue. */
  readonly #asked = new Map<string, number>();

  constructor(parts: LastChanceParts) {
    this.#parts = parts;
  }

  /** Begins what may still avert the request's denial. Returns undefined if nothing could. */
  begin(link: ClientLink, message: SessionMessage): Chance | undefined {
    const { ledger, licenseSource, crashes } = this.#parts;
    const mayHaveChance = licenseSource !== undefined || !crashes.isEmpty;
    if (!mayHaveChance || !isSeatRequest(message)) return undefined;
    const queue = ledger.queueNameOf(message.feature);
    const askedBefore = this.#asked.get(queue) ?? 0;
    const askForLicense = () => this.#askForLicense(link, message, askedBefore);
    const freeing = this.#freePredecessors(link, message, askedBefore);
    const ready = freeing?.then((hasFreed) => (hasFreed ? undefined : askForLicense())) ?? askForLicense();
    this.#count(queue, message.count);
    return { ready, end: () => this.#count(queue, -message.count) };
  }

  /** Called for each denial. The forecast omits the terms of borrowing, so the next attempt finds the license. */
  denied(code: DenialCode): void {
    if (mayPurchaseHelp(code)) void this.#parts.licenseSource?.beforeDenial();
  }

  /** Asks the client about its predecessors. Only a request that would be denied or queued waits for the answer. */
  #freePredecessors(link: ClientLink, message: SeatRequest, askedBefore: number): Promise<boolean> | undefined {
    const { ledger, crashes } = this.#parts;
    if (crashes.isEmpty || message.t === 'consume') return undefined;
    const user = (message.opening ?? ledger.session(message.session))?.user;
    if (user === undefined || !crashes.hasPredecessor(link, user)) return undefined;
    const forecast = (asked: number) => this.#forecast(link, message, { askedBefore: asked, hasBorrowTerms: true });
    // Whichever code the sum with the requests in flight gets, it means that they may take the free seats.
    const code = forecast(0) ?? (askedBefore > 0 && forecast(askedBefore) !== undefined ? 'NO_SEATS' : undefined);
    const items = itemsOf(message);
    if (code === undefined) {
      crashes.freeUnneeded(link, user, items);
      return undefined;
    }
    const shortage = shortageOf(code, items);
    return shortage && crashes.free(link, user, items, shortage);
  }

  /** Asks for a newer license if the request would be denied. */
  #askForLicense(link: ClientLink, message: SeatRequest, askedBefore: number): Chance['ready'] {
    const { licenseSource } = this.#parts;
    if (licenseSource === undefined) return undefined;
    const code = this.#forecast(link, message, { askedBefore, hasBorrowTerms: false });
    if (code === undefined || !mayPurchaseHelp(code)) return undefined;
    if (!this.#canQueue(link, message)) return licenseSource.beforeDenial();
    licenseSource.onQueued();
    return undefined;
  }

  /** A checkout that may wait takes its place in the queue immediately, and a new license serves the queue. */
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
    const { ledger, proposer } = this.#parts;
    const { isPastQueue, credential } = proposer.contextOf([message.feature], link);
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
