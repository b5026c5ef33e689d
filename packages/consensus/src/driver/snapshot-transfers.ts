import type { Logger, LogStore, PeerId, PeerLink, Runtime } from '@lic/interfaces';
import type { RaftInput } from '../core/inputs.ts';
import { isResetting } from '../core/log.ts';
import type { Message, SnapshotChunk, SnapshotReply } from '../core/messages.ts';
import { isMuted } from '../core/roles.ts';
import type { RaftState } from '../core/state.ts';
import { SnapshotReceiver, type SnapshotReceiverParts } from './snapshot-receiver.ts';
import { SnapshotSender } from './snapshot-sender.ts';

export interface SnapshotTransfersParts extends Pick<SnapshotReceiverParts, 'historyFor' | 'copyBefore'> {
  readonly store: LogStore;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** The core's state, read only. */
  readonly state: RaftState;
  send(to: PeerId, message: Message): void;
  linkTo(peer: PeerId): PeerLink | undefined;
  step(input: RaftInput): void;
}

/** Sends snapshots to peers that need compacted entries, and receives them from the leader. */
export class SnapshotTransfers {
  readonly #parts: SnapshotTransfersParts;
  readonly #receiver: SnapshotReceiver;
  readonly #senders = new Map<PeerId, SnapshotSender>();

  constructor(parts: SnapshotTransfersParts) {
    this.#parts = parts;
    this.#receiver = new SnapshotReceiver({
      ...parts,
      reply: (to, reply) => parts.send(to, reply),
      onReceived: (meta) => parts.step({ kind: 'snapshotReceived', meta }),
    });
  }

  /** The lowest index of a snapshot that is being sent, or Infinity. The follower needs the entries after it next. */
  get lowestSent(): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const sender of this.#senders.values()) lowest = Math.min(lowest, sender.index);
    return lowest;
  }

  /** Sends the newest stored snapshot to `peer`. */
  send(peer: PeerId): void {
    const { logger, runtime, state, step, store } = this.#parts;
    const link = this.#parts.linkTo(peer);
    if (link === undefined) {
      step({ kind: 'snapshotFailed', to: peer });
      return;
    }
    this.#senders.get(peer)?.fail('a newer snapshot is being sent');
    const over = () => {
      if (this.#senders.get(peer) === sender) this.#senders.delete(peer);
    };
    const sender = new SnapshotSender({
      store,
      runtime,
      link,
      term: state.term,
      onSent: (index) => {
        over();
        logger.info('a snapshot was sent', { to: peer, index });
        step({ kind: 'snapshotSent', to: peer, index });
      },
      onFailed: (why) => {
        over();
        logger.warn('a snapshot could not be sent', { to: peer, why });
        step({ kind: 'snapshotFailed', to: peer });
      },
    });
    this.#senders.set(peer, sender);
  }

  onReply(from: PeerId, reply: SnapshotReply): void {
    this.#senders.get(from)?.onReply(reply);
  }

  /** Handles a chunk that the core has seen. */
  onChunk(from: PeerId, chunk: SnapshotChunk): void {
    const { state } = this.#parts;
    if (state.term !== chunk.term || state.leader !== from || isMuted(state) || state.disk !== 'well') return;
    if (isResetting(state.log)) this.#receiver.refuse(from, chunk);
    else this.#receiver.onChunk(from, chunk, chunk.meta.index > state.commit);
  }

  /** Ends sending to `peer`. Receiving may continue over another link. */
  onLinkDown(peer: PeerId): void {
    this.#senders.get(peer)?.fail('the link closed');
  }

  /** Ends transfers of an earlier leader, and those to removed members. */
  endOld(): void {
    const { role, leader, peers } = this.#parts.state;
    this.#receiver.onLeader(leader);
    for (const sender of this.#senders.values()) {
      if (role !== 'leader') sender.fail('this server is no longer the leader');
      else if (!peers.has(sender.peer)) sender.fail('the peer was removed');
    }
  }

  abortReceiving(why: string): void {
    this.#receiver.abort(why);
  }

  stop(): void {
    this.#receiver.abort('this server is stopping');
    for (const sender of this.#senders.values()) sender.fail('this server is stopping');
  }
}
