import type { WelcomeMessage } from '@lic/protocol';
import type { CallDeadlines } from './calls/call-deadlines.ts';
import type { LicenseFetches } from './grants/license-fetches.ts';
import type { HandlerContext } from './handler-context.ts';
import type { Input, LinkId } from './inputs.ts';
import type { Emit } from './outputs.ts';

/** An input that concerns one dial or connection. */
type LinkInput = Extract<Input, { link: LinkId }>;

export interface LinkInputsParts {
  readonly context: HandlerContext;
  readonly fetches: LicenseFetches;
  readonly deadlines: CallDeadlines;
  readonly emit: Emit;
  /** Gets the settings of each welcome. */
  onSettings(settings: WelcomeMessage['settings']): void;
}

/** Applies what happens to dials and connections to the session and to the pending calls. */
export class LinkInputs {
  readonly #parts: LinkInputsParts;

  constructor(parts: LinkInputsParts) {
    this.#parts = parts;
  }

  handle(input: LinkInput): void {
    const { context, fetches, deadlines } = this.#parts;
    const { links, session } = context;
    const nowMs = context.clocks.monotonicMs;
    const link = links.get(input.link);
    switch (input.kind) {
      case 'lookup':
        links.lookups.note(input, nowMs);
        break;
      case 'linkAccepted':
        links.accepted(input.link, nowMs);
        break;
      case 'linkFailed':
        links.failed(input, nowMs);
        deadlines.dialFailed(session);
        break;
      case 'linkUp':
        this.#up(input);
        break;
      case 'message':
        if (link === undefined) break;
        link.askedMs = Infinity;
        link.probedMs = Infinity;
        link.isSilent = false;
        link.heardMs = nowMs;
        fetches.receive(link, input.message);
        break;
      case 'licenseFetched':
        if (link !== undefined && !fetches.fetched(link, input.licenses))
          this.drop(link.id, 'The server granted seats under a license that it did not send.');
        break;
      case 'fetchFailed':
        this.drop(input.link, `The server's license could not be verified: ${input.failure.message}`);
        break;
      case 'linkDown':
        this.#down(input.link, input.reason.kind === 'local', input.reason.message);
        break;
    }
  }

  /** Resets a connection. Its unanswered requests are repeated on the next one, whose license is verified anew. */
  drop(id: LinkId, message: string): void {
    this.#parts.emit({ kind: 'hangUp', link: id, isOrderly: false });
    this.#down(id, false, message);
  }

  #up({ link: id, welcome, licenses = [] }: Extract<Input, { kind: 'linkUp' }>): void {
    const { context, emit, onSettings } = this.#parts;
    onSettings(welcome.settings);
    // A standby announces nothing, which must not erase what the leader has said.
    const { returnOverMs, spreadOverMs } = welcome.settings;
    if ((returnOverMs ?? spreadOverMs) !== undefined) context.reconnectDelay.announce(welcome.settings);
    const link = context.links.up(id, welcome, licenses, context.clocks);
    if (link === undefined) return;
    const { server, term } = link;
    emit({ kind: 'clientEvent', event: { type: 'connected', server: server.name, rank: server.rank, term } });
  }

  #down(id: LinkId, isOurs: boolean, message: string): void {
    const { context, emit } = this.#parts;
    const { links, session, sessionless, clocks } = context;
    const link = links.down(id, { code: 'DISCONNECTED', message }, clocks.monotonicMs);
    if (link === undefined) return;
    emit({ kind: 'clientEvent', event: { type: 'disconnected', server: link.server.name, why: message } });
    sessionless.linkDown(id);
    const isBound = session.bound?.link === id;
    if (isBound || session.binding?.link === id) session.unbind();
    if (!isBound || !isOurs) return;
    // For these grants the end of the connection is the checkin (guarantee L6 Release on disconnect).
    for (const holding of session.holdings.all()) {
      if (holding.reclaim === 'disconnect') session.holdings.end(holding, 'disconnected');
    }
  }
}
