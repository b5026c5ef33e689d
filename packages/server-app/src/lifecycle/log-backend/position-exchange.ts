import { isLicError, type PeerId } from '@lic/interfaces';
import * as z from 'zod';
import type { Suspensions } from '../../cluster/leadership/suspensions.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { appliedPosition, type Position, positionSchema } from './position.ts';

export interface PositionExchangeParts extends Pick<ServerContext, 'calls'> {
  readonly logRules: Pick<ServerContext['logRules'], 'canLoseEntriesUnnoticed'>;
  readonly peers: Pick<ServerContext['peers'], 'peers' | 'isUp' | 'onChange'>;
  readonly ledger: Pick<ServerContext['ledger'], 'usage' | 'summary'>;
  readonly status: Pick<ServerContext['status'], 'view' | 'consensus'>;
  readonly suspensions: Pick<Suspensions, 'isSuspended'>;
}

/** The positions that this server has not found in its log. */
export interface KnownPositions {
  /** Resolves once the server's own files have been read. */
  all(): Promise<readonly Position[]>;
  onAnswered(position: Position): void;
  onAnnounced(position: Position): void;
}

/** How long a peer may take to answer, ms. */
const callMs = 4_000;

/**
 * Passes positions between servers, since only the leader can act on them. A server that starts asks its peers. Later
 * positions are announced, because a failover waits for no answers.
 */
export class PositionExchange {
  readonly #parts: PositionExchangeParts;
  readonly #known: KnownPositions;
  #questions = new Map<PeerId, 'pending' | 'answered'>();
  /** The hashes of the positions that each peer has been told in the last round, or is being told. */
  readonly #announced = new Map<PeerId, Set<string>>();

  constructor(parts: PositionExchangeParts, known: KnownPositions) {
    const { calls, logRules, ledger } = parts;
    this.#parts = parts;
    this.#known = known;
    parts.peers.onChange(() => this.ask());
    // Other servers' positions are passed on, since those servers may have restarted by now.
    calls.handle('log.positions', async () => {
      const others = await known.all();
      return logRules.canLoseEntriesUnnoticed ? [appliedPosition(ledger), ...others] : others;
    });
    calls.handle('log.fenced', (params) => {
      known.onAnnounced(positionSchema.parse(params));
      return null;
    });
  }

  /** The peers whose answer is missing. */
  get unanswered(): readonly PeerId[] {
    return this.#parts.peers.peers().filter((peer) => this.#questions.get(peer) !== 'answered');
  }

  /** Whether consensus has excluded this server, for example because the log no longer has what it has applied. */
  get isFenced(): boolean {
    return this.#parts.status.consensus?.status().state === 'fenced';
  }

  forgetAnswers(): void {
    this.#questions = new Map();
  }

  ask(): void {
    const { peers } = this.#parts;
    for (const peer of peers.peers()) if (!this.#questions.has(peer) && peers.isUp(peer)) void this.#ask(peer);
  }

  /** A standby tells the leader. A fenced server knows no leader, so it tells all, and adds its own position. */
  announce(positions: readonly Position[]): void {
    const { status, suspensions, peers, ledger } = this.#parts;
    // A server that has suspended itself may have a wrong state, which proves nothing about the log.
    if (suspensions.isSuspended) return;
    const { state, leader } = status.view();
    if (this.isFenced) for (const peer of peers.peers()) this.#tell(peer, [...positions, appliedPosition(ledger)]);
    else if (state === 'standby' && leader !== null) this.#tell(leader, positions);
  }

  #tell(peer: PeerId, positions: readonly Position[]): void {
    const { peers, calls } = this.#parts;
    if (!peers.isUp(peer)) return;
    const before = this.#announced.get(peer);
    this.#announced.set(peer, new Set(positions.map(({ hash }) => hash)));
    for (const position of positions.filter(({ hash }) => before?.has(hash) !== true))
      calls.call(peer, 'log.fenced', position, callMs).catch((error: unknown) => {
        // A server that lacks the method is starting, and will ask.
        if (!isLicError(error, 'METHOD_UNKNOWN')) this.#announced.get(peer)?.delete(position.hash);
      });
  }

  async #ask(peer: PeerId): Promise<void> {
    const questions = this.#questions;
    questions.set(peer, 'pending');
    try {
      const answer = await this.#parts.calls.call(peer, 'log.positions', null, callMs);
      for (const position of z.array(positionSchema).parse(answer)) this.#known.onAnswered(position);
    } catch (error) {
      // A server that lacks the method has not read the log yet.
      if (!isLicError(error, 'METHOD_UNKNOWN')) {
        questions.delete(peer);
        return;
      }
    }
    questions.set(peer, 'answered');
  }
}
