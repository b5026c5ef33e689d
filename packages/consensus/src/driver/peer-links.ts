import { errorMessage, type Logger, type PeerId, type PeerLink, type PeerNetwork } from '@lic/interfaces';
import type { Append, Message } from '../core/messages.ts';
import { decodeReport, encodeReport, type HistoryReport, isReportFrame } from '../history/history-report.ts';
import { decodeMessage, encodeMessage, isBadMessage } from '../wire/codec.ts';

export const consensusChannel = 'consensus';

export interface PeerLinkEvents {
  onMessage(from: PeerId, message: Message): void;
  onReport(from: PeerId, report: HistoryReport): void;
  onLink(peer: PeerId, up: boolean): void;
  /** The link to `peer` is above its high-water mark, or below again. */
  onCongestion(peer: PeerId, on: boolean): void;
  onLost(peer: PeerId): void;
}

/** Exchanges messages with the other servers. */
export class PeerLinks {
  readonly #current = new Map<PeerId, PeerLink>();
  readonly #events: PeerLinkEvents;
  readonly #logger: Logger;
  #isStopped = false;
  /** The latest append and its encoded frame, since both followers usually get the same append. */
  #append: Append | undefined;
  #frame: Uint8Array | undefined;

  constructor(logger: Logger, events: PeerLinkEvents) {
    this.#events = events;
    this.#logger = logger;
  }

  /** Subscribes to the network's links. Those that are up are reported immediately. */
  start(network: PeerNetwork): void {
    network.channel(consensusChannel).onLink((link) => this.#take(link));
    network.onLost((peer) => {
      if (!this.#isStopped) this.#events.onLost(peer);
    });
  }

  /** Sends if there is a link. */
  send(to: PeerId, message: Message): void {
    const link = this.#current.get(to);
    if (link === undefined) return;
    const flows = link.send(message.type === 'append' ? this.#appendFrame(message) : encodeMessage(message));
    if (!flows && message.type === 'append') this.#holdBack(link);
  }

  /** Sends a report if there is a link. It arrives before all messages that are sent later. */
  report(to: PeerId, report: HistoryReport): void {
    this.#current.get(to)?.send(encodeReport(report));
  }

  /** The link for bulk data. */
  linkTo(peer: PeerId): PeerLink | undefined {
    return this.#current.get(peer);
  }

  /** Stops sending messages and reporting events. */
  stop(): void {
    this.#isStopped = true;
    this.#current.clear();
  }

  #holdBack(link: PeerLink): void {
    this.#events.onCongestion(link.peer, true);
    link.drained().then(
      () => {
        if (this.#current.get(link.peer) === link) this.#events.onCongestion(link.peer, false);
      },
      (error: unknown) =>
        this.#logger.error('the link to a peer cannot report when its send buffer is empty', {
          peer: link.peer,
          err: error,
        }),
    );
  }

  #appendFrame(message: Append): Uint8Array {
    if (this.#frame === undefined || this.#append === undefined || !isSame(this.#append, message)) {
      this.#append = message;
      this.#frame = encodeMessage(message);
    }
    return this.#frame;
  }

  #take(link: PeerLink): void {
    if (this.#isStopped) return;
    const { peer } = link;
    // Messages in flight on the older link may be lost.
    if (this.#current.has(peer)) this.#events.onLink(peer, false);
    this.#current.set(peer, link);
    this.#events.onLink(peer, true);
    link.onClose(() => {
      if (this.#isStopped || this.#current.get(peer) !== link) return;
      this.#current.delete(peer);
      this.#events.onLink(peer, false);
    });
    link.onFrame((frame) => this.#receive(link, frame));
  }

  #receive(link: PeerLink, frame: Uint8Array): void {
    const { peer } = link;
    // The peer's report holds only for its current link. Raft tolerates the loss of an older link's last messages.
    if (this.#current.get(peer) !== link) return;
    let message: Message | HistoryReport;
    try {
      message = isReportFrame(frame) ? decodeReport(frame) : decodeMessage(owned(frame));
    } catch (error) {
      if (!isBadMessage(error)) throw error;
      this.#logger.warn('a frame from a peer was ignored', { peer, err: error, why: errorMessage(error) });
      return;
    }
    if ('type' in message) this.#events.onMessage(peer, message);
    else this.#events.onReport(peer, message);
  }
}

/**
 * Copies the frame if it is part of a larger buffer. Entries are views of it and stay in memory for long, so they must
 * not keep a whole read buffer alive.
 */
function owned(frame: Uint8Array): Uint8Array {
  return frame.byteLength === frame.buffer.byteLength ? frame : frame.slice();
}

function isSame(a: Append, b: Append): boolean {
  return (
    a.term === b.term &&
    a.prevIndex === b.prevIndex &&
    a.commit === b.commit &&
    a.probe === b.probe &&
    a.entries.length === b.entries.length &&
    a.entries[0] === b.entries[0]
  );
}
