import type { Covered } from '@lic/core';
import type { ServerMessage, WireGrant } from '@lic/protocol/internal';
import { type HandlerContext, handleMessage, recheckSession } from '../message-handlers.ts';
import type { Emit } from '../outputs.ts';
import type { ServerLink } from '../servers/server-links.ts';
import { expiryFetchLeadMs } from '../timing.ts';
import { checkConsumption, checkOffers, isCountedAs } from './grant-checks.ts';
import type { Offer } from './holdings.ts';
import type { KnownLicenses } from './known-license.ts';

type GrantingType = 'granted' | 'resumed' | 'consumed' | 'borrowed';

/**
 * Keeps the license of each connection up to date (guarantee C2 Verified licenses). A license is
 * fetched through the welcome of a second connection, which works with servers of every version. Meanwhile the first
 * connection's messages are queued.
 */
export class LicenseFetches {
  readonly #context: HandlerContext;
  readonly #emit: Emit;

  constructor(context: HandlerContext, emit: Emit) {
    this.#context = context;
    this.#emit = emit;
  }

  /** Processes a message, unless it has to wait for a license. */
  receive(link: ServerLink, message: ServerMessage): void {
    if (link.fetch !== null) link.fetch.later.push(message);
    else if (!isGranting(message)) handleMessage(this.#context, link, message);
    else if (!putNamedFirst(link, message) || this.#mayBeOutdated(link, message)) this.#fetch(link, message);
    else handleMessage(this.#context, link, message);
  }

  /**
   * Processes the messages that have waited. Returns false if the server names a license that it does not send, in
   * which case the connection must be dropped.
   */
  fetched(link: ServerLink, licenses: KnownLicenses): boolean {
    const { session, clocks } = this.#context;
    const { cause, later = [] } = link.fetch ?? {};
    link.fetch = null;
    link.licenses = licenses;
    link.fetchedWallMs = clocks.wallMs;
    if (cause !== undefined && !putNamedFirst(link, cause)) return false;
    if (session.bound?.link === link.id) recheckSession(session, link);
    if (cause !== undefined) handleMessage(this.#context, link, cause);
    for (const message of later) this.receive(link, message);
    return true;
  }

  /** When {@link LicenseFetches.watchExpiry} is due, monotonic ms. */
  get nextMs(): number {
    const { session, clocks } = this.#context;
    const endMs = session.holdings.validUntilMs;
    const link = endMs === Infinity ? undefined : this.#boundLink;
    if (link === undefined || link.fetch !== null) return Infinity;
    const dueMs = link.fetchedWallMs < endMs - expiryFetchLeadMs ? endMs - expiryFetchLeadMs : endMs;
    return clocks.monotonicMs + (dueMs - clocks.wallMs);
  }

  /**
   * Fetches the license shortly before a held grant expires, and again at its expiry, because the license may have been
   * renewed.
   */
  watchExpiry(): void {
    const { session, clocks } = this.#context;
    const link = clocks.monotonicMs < this.nextMs ? undefined : this.#boundLink;
    if (link === undefined) return;
    if (link.fetchedWallMs < session.holdings.validUntilMs) this.#fetch(link, undefined);
    else recheckSession(session, link);
  }

  get #boundLink(): ServerLink | undefined {
    const { session, links } = this.#context;
    return session.bound === null ? undefined : links.get(session.bound.link);
  }

  #fetch(link: ServerLink, cause: ServerMessage | undefined): void {
    link.fetch = { cause, later: [] };
    this.#emit({ kind: 'fetchLicense', link: link.id, address: link.address });
  }

  /** Whether an answer without a license hash disagrees with the known license, which suggests a reload. */
  #mayBeOutdated(link: ServerLink, message: ServerMessage): boolean {
    const { session, checkouts, clocks } = this.#context;
    if (link.licenses.length === 0 || namedIn(message) !== undefined) return false;
    const check = { licenses: link.licenses.slice(0, 1), wallMs: clocks.wallMs };
    if (message.t === 'consumed') {
      const request = checkouts.wantedOf(message.seq, session.requests.byId(message.id));
      const verdict = request && checkConsumption(request, message.consumption, checkouts.units, check);
      return verdict !== undefined && 'reason' in verdict;
    }
    const offers = grantsIn(message).flatMap((grant): Offer[] => {
      const request = checkouts.wantedOf(grant.checkoutSeq, session.requests.carrying(grant.checkoutSeq));
      return request === undefined ? [] : [{ request, grant }];
    });
    const covered = checkOffers(offers, session.holdings, check);
    return 'reason' in covered || offers.some(({ grant }, at) => differs(grant, covered[at]?.coverage));
  }
}

/** Whether the message is one of the answers that depend on a license. */
function isGranting(message: ServerMessage): message is Extract<ServerMessage, { t: GrantingType }> {
  const { t } = message;
  return t === 'granted' || t === 'resumed' || t === 'consumed' || t === 'borrowed';
}

function namedIn(message: ServerMessage): string | undefined {
  return isGranting(message) ? message.licenseHash : undefined;
}

/** Marks the license that the message names as in force. Returns false if it is not verified for this server. */
function putNamedFirst(link: ServerLink, message: ServerMessage): boolean {
  const { licenses } = link;
  const hash = namedIn(message);
  if (hash === undefined || licenses.length === 0 || licenses[0]?.hash === hash) return true;
  const named = licenses.find((license) => license.hash === hash);
  if (named !== undefined) link.licenses = [named, ...licenses.filter((license) => license !== named)];
  return named !== undefined;
}

function grantsIn(message: ServerMessage): readonly WireGrant[] {
  if (message.t === 'granted') return [message.grant, ...(message.more ?? [])];
  return message.t === 'resumed' ? message.grants : [];
}

function differs(grant: WireGrant, licensed: Covered | undefined): boolean {
  if (licensed === undefined || !isCountedAs(grant, licensed) || grant.vendorData !== licensed.vendorData) return true;
  // Servers of version 0.0.0 send no `expiresAtMs`.
  return grant.expiresAtMs !== undefined && grant.expiresAtMs !== licensed.expiresAtMs;
}
