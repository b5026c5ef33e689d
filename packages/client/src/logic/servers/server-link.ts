import type { ServerState, WelcomeMessage } from '@lic/protocol';
import type { ControlHint, ServerMessage } from '@lic/protocol/internal';
import type { KnownLicenses } from '../grants/known-license.ts';
import type { Clocks, LinkId } from '../inputs.ts';
import type { Endpoint } from './address-book.ts';

/** An answer that may be accepted only under a verified license. */
export type GrantingMessage = Extract<ServerMessage, { t: 'granted' | 'resumed' | 'consumed' | 'borrowed' }>;

/** A connection to a verified server. */
export interface ServerLink {
  readonly id: LinkId;
  readonly server: { readonly key: string; readonly name: string; readonly rank: number };
  readonly address: string;
  state: ServerState;
  term: number;
  control: ControlHint | null;
  /** Since when the server has named the current `control` as leader, monotonic ms. */
  hintedSinceMs: number;
  /** Whether an answer is overdue. If so, any other connection to a leader is preferred. */
  isStale: boolean;
  /** Whether no message has arrived since an answer became overdue. */
  isSilent: boolean;
  /** When a probe was sent that no message has followed, monotonic ms; Infinity if there is none. */
  probedMs: number;
  /** Since when a request without a session has had no message after it, monotonic ms; Infinity if none has. */
  askedMs: number;
  /** When the last message arrived, monotonic ms. */
  heardMs: number;
  /**
   * Since when another server has named this server as leader of a term that this link has not reported, monotonic ms.
   */
  doubtedSinceMs: number | null;
  /** Whether a binding on this link is unanswered, so that the servers may regard it as the session's connection. */
  hasBindingOut: boolean;
  /** Whether the server says that it relays requests to the leader. */
  relays: boolean;
  /** Whether the server honors a request's `user`, `project` and `label`. */
  hasHolderFields: boolean;
  /** Whether the server asks to be avoided. */
  isAvoided: boolean;
  /** The time from the dial to the welcome, ms. */
  readonly roundTripMs: number;
  /** When the connection was opened, monotonic ms. */
  readonly upMs: number;
  licenses: KnownLicenses;
  /** When the server's license was last fetched, by the wall clock, ms. */
  fetchedWallMs: number;
  /** The pending license fetch, with the message that needs the license and the messages that arrived after it. */
  fetch: { readonly cause: GrantingMessage | undefined; readonly later: ServerMessage[] } | null;
}

/** What a server says of itself and of the leader. */
export type ControlReport = Pick<WelcomeMessage, 'state' | 'term' | 'control' | 'relays' | 'avoid' | 'holderFields'>;

/** A dial that has brought a verified welcome. */
interface Welcomed {
  readonly id: LinkId;
  readonly endpoint: Endpoint;
  readonly welcome: WelcomeMessage;
  readonly licenses: KnownLicenses;
  readonly clocks: Clocks;
}

export function newLink({ id, endpoint, welcome, licenses, clocks }: Welcomed): ServerLink {
  const { server, state, term, control } = welcome;
  const nowMs = clocks.monotonicMs;
  return {
    id,
    server,
    address: endpoint.address,
    state,
    term,
    control,
    hintedSinceMs: nowMs,
    isStale: false,
    isSilent: false,
    probedMs: Infinity,
    askedMs: Infinity,
    heardMs: nowMs,
    doubtedSinceMs: null,
    hasBindingOut: false,
    relays: welcome.relays === true,
    hasHolderFields: welcome.holderFields === true,
    isAvoided: welcome.avoid === true,
    roundTripMs: endpoint.roundTripMs,
    upMs: nowMs,
    licenses,
    fetchedWallMs: clocks.wallMs,
    fetch: null,
  };
}

export function noteReport(link: ServerLink, report: ControlReport, nowMs: number): void {
  if (report.control?.key !== link.control?.key) link.hintedSinceMs = nowMs;
  link.state = report.state;
  link.term = report.term;
  link.control = report.control;
  link.relays = report.relays === true;
  link.hasHolderFields = report.holderFields === true;
  link.isAvoided = report.avoid === true;
  link.doubtedSinceMs = null;
}

/** Of two links to a leader, the better one is not stale, then has the higher term, then is the newer. */
export function isBetter(link: ServerLink, than: ServerLink): boolean {
  if (link.isStale !== than.isStale) return !link.isStale;
  return link.term > than.term || (link.term === than.term && link.id > than.id);
}
