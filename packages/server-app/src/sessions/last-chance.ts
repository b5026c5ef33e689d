import { type DenialCode, type DenialCodeEntry, denialCodes } from '@lic/core';
import type { SessionMessage } from '@lic/protocol';
import type { MemberContext } from '../cluster/replica/context.ts';
import type { ClientLink } from '../edge/clients/client-link.ts';
import type { ServerHost } from '../options/server-host.ts';
import { itemOf, type RequestContext } from './session-commands.ts';

interface LastChanceParts extends Pick<MemberContext, 'ledger' | 'signerGuard'> {
  readonly host: Pick<ServerHost, 'beforeDenial'>;
  readonly contextOf: (features: readonly string[]) => RequestContext;
  /** Proposes a request before its first `await`, and answers it. */
  readonly serve: (link: ClientLink, message: SessionMessage) => Promise<void>;
}

type SeatRequest = Extract<SessionMessage, { t: 'checkout' | 'borrow' | 'consume' }>;

/**
 * Holds back a request that the license would deny, until the host has looked for a newer license. The request is not
 * in the log meanwhile, so no denial is recorded that a purchase has made false, and it still runs exactly once (I5).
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

  /** Serves a request, now or after the host's answer. */
  async request(link: ClientLink, message: SessionMessage): Promise<void> {
    if (!isSeatRequest(message)) return this.#serveInOrder(link, message, undefined);
    const queue = this.#parts.ledger.queueNameOf(message.feature);
    const chance = this.#chanceFor(link, message, this.#asked.get(queue) ?? 0);
    this.#count(queue, message.count);
    try {
      await this.#serveInOrder(link, message, chance);
    } finally {
      this.#count(queue, -message.count);
    }
  }

  /** Called for each denial. No forecast covers the terms of borrowing, so there the next attempt finds the license. */
  denied(code: DenialCode): void {
    if (mayPurchaseHelp(code)) void this.#parts.host.beforeDenial();
  }

  /** The ledger refuses a sequence number that skips one, so later requests of the same session wait as well. */
  async #serveInOrder(link: ClientLink, message: SessionMessage, chance: Promise<void> | undefined): Promise<void> {
    const { serve, signerGuard } = this.#parts;
    const earlier = this.#held.get(message.session);
    if (earlier === undefined && chance === undefined) return serve(link, message);
    const proposed = Promise.all([earlier, chance]).then(() => {
      if (this.#held.get(message.session) === proposed) this.#held.delete(message.session);
      // The new license may have a signer that this client has not verified.
      const isAdmitted = !isSeatRequest(message) || signerGuard.admits(link);
      // The object keeps the next request from waiting for this answer.
      return { answered: isAdmitted ? serve(link, message) : undefined };
    });
    this.#held.set(message.session, proposed);
    await (await proposed).answered;
  }

  /** Asks the host if the request would be denied. Returns what the request has to wait for. */
  #chanceFor(link: ClientLink, message: SeatRequest, askedBefore: number): Promise<void> | undefined {
    const code = this.#forecast(link, message, askedBefore);
    if (code === undefined || !mayPurchaseHelp(code)) return undefined;
    const chance = this.#parts.host.beforeDenial();
    return this.#canQueue(link, message) ? undefined : chance;
  }

  /** A checkout that may wait takes its place in the queue at once, and a new license serves the queue. */
  #canQueue(link: ClientLink, message: SeatRequest): boolean {
    if (message.t !== 'checkout' || (message.waitMs ?? 0) === 0) return false;
    // Together with the requests in flight, its count may exceed the license, although it can be queued by itself.
    const code = this.#forecast(link, message, 0);
    return code === undefined || code === 'NO_SEATS';
  }

  #forecast({ address }: ClientLink, message: SeatRequest, askedBefore: number): DenialCode | undefined {
    const { ledger, contextOf } = this.#parts;
    const asker = message.opening ?? ledger.session(message.session);
    if (asker === undefined) return undefined;
    const item = itemOf(message);
    const more = message.t === 'checkout' ? message.more?.map(itemOf) : undefined;
    const { project, product } = message.opening ?? {};
    const found = ledger.forecast({
      ...item,
      // Requests that are in flight are not in the ledger yet, but will take their seats first.
      count: item.count + askedBefore,
      ...(item.countMin !== undefined && { countMin: item.countMin + askedBefore }),
      ...(more !== undefined && { more }),
      ...(project !== undefined && { project }),
      ...(product !== undefined && { product }),
      user: asker.user,
      host: asker.host,
      address,
      pastQueue: contextOf([item.feature]).isPastQueue,
      isConsumption: message.t === 'consume',
    });
    return found.granted ? undefined : found.denial.code;
  }

  #count(queue: string, change: number): void {
    const asked = (this.#asked.get(queue) ?? 0) + change;
    if (asked === 0) this.#asked.delete(queue);
    else this.#asked.set(queue, asked);
  }
}

function isSeatRequest(message: SessionMessage): message is SeatRequest {
  return message.t === 'checkout' || message.t === 'borrow' || message.t === 'consume';
}

function mayPurchaseHelp(code: DenialCode): boolean {
  const { source, needsSeats }: DenialCodeEntry = denialCodes[code];
  return source === 'license' || needsSeats === true;
}
