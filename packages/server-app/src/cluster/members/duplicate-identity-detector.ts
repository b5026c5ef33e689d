import { errorMessage, LicError, type PeerId } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { noticeLine } from '@lic/protocol/internal';
import { PeriodicTask } from '@lic/runtime/internal/async';
import * as z from 'zod';
import { shortKey } from '../peers/peer-frames.ts';
import type { TriadPeers } from '../peers/triad-peers.ts';
import type { MemberContext } from '../replica/context.ts';
import type { PeerRoster } from '../roster/peer-roster.ts';

const bootId = z.string().min(1).max(64);
const seenSchema = z.object({ links: z.record(z.string(), bootId) });
const probeSchema = z.object({ peer: z.string(), bootId });
const bootIdsSchema = z.object({ bootIds: z.array(bootId).max(16) });

export interface DuplicateIdentityDetectorParts
  extends Pick<MemberContext, 'runtime' | 'logger' | 'calls' | 'bootId' | 'timing'> {
  readonly peers: Pick<TriadPeers, 'self' | 'peers' | 'isUp' | 'probe' | 'bootIdOf' | 'ban' | 'onChange'>;
  readonly roster: Pick<PeerRoster, 'nameOf'>;
  /** Called once, with a sentence for status and log: two processes have this identity, so this one must not vote. */
  readonly onConflict: (why: string) => void;
  /**
   * An operator has kept this process. The other one may have voted in its name, so this process has to ask its peers
   * for votes that it does not know of.
   */
  readonly onKept: () => void;
}

/** How long a peer may take for one answer, ms. */
const callMs = 2_000;
/**
 * The peers are sent the processes that this server is linked to: every `everyRounds` rounds if they have changed, and
 * at every `resendEveryRuns`th run in any case.
 */
const everyRounds = 10;
const resendEveryRuns = 5;

/**
 * Finds two processes with one identity that are linked to different servers (guarantee M6
 * Duplicate identity). Servers report to each other which processes they are linked to. Where two name different
 * processes of one peer, both probe them. After a restart only one answers. If both answer, the identity is in use
 * twice: both processes are notified, and neither votes until an operator keeps one. The other process gets no link
 * until it exits.
 */
export class DuplicateIdentityDetector extends PeriodicTask {
  readonly #parts: DuplicateIdentityDetectorParts;
  /** For each identity that is in use twice, the boot ids of its processes. */
  readonly #found = new Map<PeerId, Set<string>>();
  readonly #comparing = new Set<PeerId>();
  /** The last announcement to the peers, and how many runs ago it was. */
  #sent = '';
  #unchangedRuns = 0;
  #isInConflict = false;

  constructor(parts: DuplicateIdentityDetectorParts) {
    super(parts.runtime);
    this.#parts = parts;
    const { calls, peers } = parts;
    calls.handle('clones.seen', (params, from) => {
      for (const [peer, theirs] of Object.entries(seenSchema.parse(params).links))
        void this.#compare(peer, theirs, from);
      return null;
    });
    calls.handle('clones.probe', async (params) => {
      const asked = probeSchema.parse(params);
      return peers.bootIdOf(asked.peer) === asked.bootId && (await this.#answers(asked.peer, asked.bootId));
    });
    calls.handle('clones.conflict', (params) => {
      this.#enterConflict(bootIdsSchema.parse(params).bootIds);
      return null;
    });
    calls.handle('clones.keep', (params, from) => {
      const { peer, bootId: kept } = probeSchema.parse(params);
      this.#settle(peer, kept);
      // The server that the operator asked may not reach all others: the kept process passes the decision on, and its
      // peers pass it on to the kept process.
      if (from === peer) void this.#notifyPeers(peer, kept);
      else if (peers.bootIdOf(peer) === kept)
        void calls.call(peer, 'clones.keep', { peer, bootId: kept }, callMs).catch(() => {});
      return null;
    });
    peers.onChange(() => this.#forget());
  }

  notices(): readonly Notice[] {
    return [...this.#found].map(([peer, bootIds]) => this.#twoProcesses(peer, [...bootIds]));
  }

  /**
   * Carries out an operator's decision: of the processes with `peer`'s identity the one with this boot id continues,
   * and the others get no link until they exit. Throws `KEEP_FAILED` if this process is to be kept and no other server
   * can be notified.
   */
  async keep(peer: PeerId, kept: string = this.#parts.bootId): Promise<void> {
    const { peers, logger, roster } = this.#parts;
    logger.warn('an operator chose which process of a server to keep', { server: roster.nameOf(peer), bootId: kept });
    const isNotified = await this.#notifyPeers(peer, kept);
    if (peer === peers.self && !isNotified) {
      throw new LicError(
        'KEEP_FAILED',
        'No other server accepts connections from this process, so it cannot ask them to keep it. Stop the other process, or ' +
          `rerun the command on another server with this server's name and --keep=${kept}.`,
        { retryable: true },
      );
    }
    this.#settle(peer, kept);
  }

  /** Notifies all linked servers, `peer` included. Resolves to true as soon as one has answered. */
  async #notifyPeers(peer: PeerId, kept: string): Promise<boolean> {
    const { peers, calls } = this.#parts;
    const linked = peers.peers().filter((other) => peers.isUp(other));
    const sent = linked.map((other) => calls.call(other, 'clones.keep', { peer, bootId: kept }, callMs));
    // One answer is enough, since that server passes the decision on. Links to others may be dead.
    return Promise.any(sent).then(
      () => true,
      () => false,
    );
  }

  /** Sends the peers the processes that this server is linked to. */
  protected run(): number {
    const { timing, peers, calls } = this.#parts;
    const pauseMs = everyRounds * timing.roundMs;
    const links = Object.fromEntries(
      peers.peers().flatMap((peer) => {
        const known = peers.bootIdOf(peer);
        return known === null ? [] : [[peer, known] as const];
      }),
    );
    const sent = JSON.stringify(links);
    this.#unchangedRuns = sent === this.#sent ? this.#unchangedRuns + 1 : 0;
    this.#sent = sent;
    if (this.#unchangedRuns % resendEveryRuns !== 0) return pauseMs;
    for (const peer of Object.keys(links)) void calls.call(peer, 'clones.seen', { links }, callMs).catch(() => {});
    return pauseMs;
  }

  async #compare(peer: PeerId, theirs: string, from: PeerId): Promise<void> {
    const { peers, calls, logger } = this.#parts;
    const ours = peers.bootIdOf(peer);
    if (ours === null || ours === theirs || peer === from || this.#comparing.has(peer)) return;
    this.#comparing.add(peer);
    try {
      // The other server's process is probed first: a process that was restarted in between then no longer answers
      // here.
      if ((await calls.call(from, 'clones.probe', { peer, bootId: theirs }, callMs)) !== true) return;
      if (!(await this.#answers(peer, ours))) return;
      const bootIds = [ours, theirs].sort();
      if (!this.#found.has(peer))
        logger.error(noticeLine(this.#twoProcesses(peer, bootIds)), { here: ours, elsewhere: theirs });
      this.#found.set(peer, new Set([...(this.#found.get(peer) ?? []), ...bootIds]));
      await calls.call(peer, 'clones.conflict', { bootIds }, callMs);
    } catch (error) {
      logger.debug('two processes of one server could not be compared', { peer, reason: errorMessage(error) });
    } finally {
      this.#comparing.delete(peer);
    }
  }

  /** Whether the process with this boot id answers now. */
  async #answers(peer: PeerId, process: string): Promise<boolean> {
    return (await this.#parts.peers.probe(peer)) && this.#parts.peers.bootIdOf(peer) === process;
  }

  /** This process is one of two with its identity. */
  #enterConflict(bootIds: readonly string[]): void {
    if (this.#isInConflict || !bootIds.includes(this.#parts.bootId)) return;
    this.#isInConflict = true;
    this.#parts.onConflict(noticeLine(this.#twoProcesses(this.#parts.peers.self, bootIds)));
  }

  #settle(peer: PeerId, kept: string): void {
    const { peers, bootId: own, onKept } = this.#parts;
    if (peer === peers.self) {
      if (kept !== own || !this.#isInConflict) return;
      this.#isInConflict = false;
      onKept();
      return;
    }
    const others = new Set([...(this.#found.get(peer) ?? []), ...[peers.bootIdOf(peer) ?? kept]]);
    this.#found.delete(peer);
    for (const each of others) if (each !== kept) peers.ban(peer, each);
  }

  /** Forgets a peer's duplicate processes once a new process of that peer is linked. */
  #forget(): void {
    for (const [peer, bootIds] of this.#found) {
      const now = this.#parts.peers.bootIdOf(peer);
      if (now !== null && !bootIds.has(now)) this.#found.delete(peer);
    }
  }

  #twoProcesses(peer: PeerId, bootIds: readonly string[]): Notice {
    return notice(
      'IDENTITY_IN_USE',
      `IDENTITY_IN_USE: two processes are using the identity of ${this.#parts.roster.nameOf(peer)} (${shortKey(peer)}), with the boot ids ` +
        `${bootIds.join(' and ')}. Neither votes.`,
      { about: shortKey(peer), values: { SERVER: this.#parts.roster.nameOf(peer) } },
    );
  }
}
