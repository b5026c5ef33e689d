import type { ServerMessage } from '@lic/protocol/internal';
import type { HandlerContext } from '../handler-context.ts';
import { handleMessage, recheckSession } from '../message-handlers.ts';
import type { Emit } from '../outputs.ts';
import type { GrantingMessage, ServerLink } from '../servers/server-link.ts';
import { expiryFetchLeadMs } from '../timing.ts';
import type { KnownLicenses } from './known-license.ts';

/**
 * Keeps the license of each connection up to date (guarantee C2 Verified licenses). A license is
 * fetched through the welcome of a second connection. Meanwhile the first connection's messages are queued.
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
    else if (isGranting(message) && !putNamedFirst(link, message)) this.#fetch(link, message);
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

  #fetch(link: ServerLink, cause: GrantingMessage | undefined): void {
    link.fetch = { cause, later: [] };
    this.#emit({ kind: 'fetchLicense', link: link.id, address: link.address });
  }
}

/** Whether the message is one of the answers that depend on a license. */
function isGranting(message: ServerMessage): message is GrantingMessage {
  const { t } = message;
  return t === 'granted' || t === 'resumed' || t === 'consumed' || t === 'borrowed';
}

/**
 * Marks as active the license that the answer names. Returns false if it names none that is verified for this
 * server.
 */
function putNamedFirst(link: ServerLink, { licenseHash }: GrantingMessage): boolean {
  const { licenses } = link;
  if (licenses.length === 0 || licenses[0]?.hash === licenseHash) return true;
  const named = licenses.find(({ hash }) => hash === licenseHash);
  if (named !== undefined) link.licenses = [named, ...licenses.filter((license) => license !== named)];
  return named !== undefined;
}
