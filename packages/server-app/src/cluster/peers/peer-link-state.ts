import { type CloseReason, isLicError, type LicError, type Timer } from '@lic/interfaces';
import type { LinkEnd } from './channel-view.ts';
import type { ProvenConnection } from './handshake.ts';
import type { LinkContext } from './link-context.ts';
import type { LinkFailure } from './link-failure.ts';
import { PeerDialler } from './peer-dialler.ts';
import type { PeerEndpoint } from './peer-endpoint.ts';
import { type NoticeKind, peerLimits } from './peer-frames.ts';
import { PeerGenerations } from './peer-generations.ts';
import { type LinkOwner, PhysicalLink } from './physical-link.ts';

/** How many banned processes are remembered for each peer. */
const bannedMax = 16;

/**
 * The links to one peer: decides which of several links is the current one, and finds out whether the peer is lost when
 * a link closes.
 *
 * The server with the lower key *chooses* the link, so that both servers use the same one.
 */
export class PeerLinkState implements LinkOwner {
  endpoint: PeerEndpoint;
  /** The peer says that another process answers under this server's identity. */
  isIdentityInUse = false;
  /** When the last frame arrived from the peer, wall time. */
  lastContactMs: number | undefined;
  readonly generations = new PeerGenerations();
  readonly #context: LinkContext;
  readonly #isChooser: boolean;
  #current: PhysicalLink | undefined;
  readonly #candidates = new Set<PhysicalLink>();
  /** The peer has closed this link as replaced, and its replacement has not arrived yet. */
  #leaving: { readonly link: PhysicalLink; readonly timer: Timer } | undefined;
  /** A link has closed, and it is not known yet whether the peer's process is gone. */
  #suspicion: { readonly link: PhysicalLink; readonly timer: Timer; isOver: boolean } | undefined;
  readonly #dialler: PeerDialler;
  #notifiedInUseMs = 0;
  #isRunning = false;
  /** Boot ids of processes that get no link, since an operator has kept another one with the same identity. */
  readonly #banned = new Set<string>();

  constructor(endpoint: PeerEndpoint, context: LinkContext) {
    this.endpoint = endpoint;
    this.#context = context;
    this.#isChooser = context.self.publicKey < endpoint.id;
    this.#dialler = new PeerDialler(context, {
      endpoint: () => this.endpoint,
      isNeeded: () => this.#isRunning && !this.isHeard,
      // A paused peer answers on its old link before it completes a handshake, and keeps that link.
      take: async (proven) => (this.isHeard ? proven.connection.close() : this.take(proven)),
      onRefused: (error, address) => this.#refuse(error, address),
      onUnreached: (error) => {
        if (isLicError(error, 'DIAL_REFUSED')) this.#onDialRefused();
        // The notice of an unreachable peer expires: the others may need this server's vote.
        if (context.runtime.monotonic() - this.#notifiedInUseMs > context.times.identityHeldMs)
          this.#setIdentityInUse(false);
      },
    });
  }

  /** The link that is up, if any. */
  get current(): PhysicalLink | undefined {
    return this.#current;
  }

  /** Whether there is a link, and it is not silent. */
  get isHeard(): boolean {
    return this.#current !== undefined && !this.#current.watch.isSilent;
  }

  /** Why the dials have failed since the peer was last heard. */
  get failure(): LinkFailure | undefined {
    return this.isHeard ? undefined : this.#dialler.failure;
  }

  onHeard(): void {
    this.lastContactMs = this.#context.runtime.now();
  }

  start(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#dialler.dial();
  }

  /** Closes all links gracefully, and resolves when they have closed. */
  async stop(): Promise<void> {
    this.#isRunning = false;
    this.#dialler.stop();
    this.#suspicion?.timer.cancel();
    this.#suspicion = undefined;
    const links = [...this.#candidates, ...(this.#current === undefined ? [] : [this.#current])];
    const leaving = this.#leaving;
    this.#leaving = undefined;
    leaving?.timer.cancel();
    leaving?.link.endChannels({ kind: 'local', message: 'This server is stopping.' });
    for (const link of links) {
      link.notice('stopping');
      link.close();
    }
    await Promise.all(links.map((link) => link.closed()));
  }

  /** Takes an authenticated connection of this peer. Resolves once it is used or closed. */
  async take(proven: ProvenConnection): Promise<void> {
    const { runtime, self } = this.#context;
    if (!this.#isRunning) {
      proven.connection.close();
      return;
    }
    const link = new PhysicalLink(proven, runtime, this);
    this.#candidates.add(link);
    this.generations.announceOn(link);
    link.open();
    link.sendInstance(self.instance());
    const limit = runtime.setTimer(peerLimits.handshakeMsMax, () => link.close());
    await this.#admit(link);
    limit.cancel();
    this.#candidates.delete(link);
    this.#considerLoss();
  }

  /** Whether the peer's process answers now. A link without an answer is closed. */
  async probe(): Promise<boolean> {
    const link = this.#current;
    if (link === undefined) return false;
    const isAnswered = await link.answers(this.#context.times.probeMs);
    if (!isAnswered && this.#current === link) this.#giveUp(link, probeTimedOut(this.#context.times.probeMs));
    return isAnswered;
  }

  /** Refuses the process with that boot id from now on: an operator has kept another one with this identity. */
  ban(bootId: string): void {
    this.#banned.add(bootId);
    const [oldest] = this.#banned;
    if (this.#banned.size > bannedMax && oldest !== undefined) this.#banned.delete(oldest);
    for (const link of this.#candidates) if (link.bootId === bootId) this.#reject(link, false);
    const link = this.#current;
    if (link === undefined || link.bootId !== bootId) return;
    this.#reject(link, false);
    this.#lose(link, {
      kind: 'local',
      message: "An operator chose to keep a different process that has this server's identity.",
    });
  }

  /** This server's triad has formed. Notifies the peer, or closes the link where the peer belongs to another triad. */
  setInstance(instance: string): void {
    for (const link of [...this.#candidates, ...(this.#current === undefined ? [] : [this.#current])]) {
      if (this.#isOfOurs(link)) link.sendInstance(instance, true);
    }
  }

  onNotice(link: PhysicalLink, kind: NoticeKind): void {
    if (kind === 'replaced' || kind === 'renewing') link.isLeaving = true;
    if (kind !== 'identity-in-use') return;
    this.#setIdentityInUse(true);
    link.close();
  }

  onInstance(link: PhysicalLink): void {
    this.#isOfOurs(link);
  }

  onBroken(link: PhysicalLink, error: LicError): void {
    this.#refuse(error, link.remote);
    if (this.#current === link) this.#lose(link, { kind: 'protocol', message: error.message });
  }

  /** The silent link stays in use until a new one is chosen, because its peer may merely be paused. */
  onSilent(link: PhysicalLink): void {
    if (this.#current === link) this.#dialler.dial();
  }

  onEnd(link: PhysicalLink, reason: CloseReason): void {
    if (this.#current !== link) return;
    if (link.isLeaving && this.#isRunning) this.#awaitReplacement(link, reason);
    else this.#lose(link, reason);
  }

  #awaitReplacement(link: PhysicalLink, reason: CloseReason): void {
    this.#current = undefined;
    link.isUp = false;
    const timer = this.#context.runtime.setTimer(this.#context.times.replacementMsMax, () => {
      this.#leaving = undefined;
      this.#lose(link, reason);
    });
    this.#leaving = { link, timer };
    this.#dialler.dial();
  }

  /** Uses a new link, or refuses it. */
  async #admit(link: PhysicalLink): Promise<void> {
    if (this.#banned.has(link.bootId)) return this.#reject(link, false);
    if (this.#isChooser) {
      if (!(await link.ready())) return;
    } else {
      if (!(await this.#isOnlyProcess(link))) return;
      link.sendReady();
      if (!(await link.chosen())) return;
    }
    for (let held = this.#current; held !== undefined; held = this.#current) {
      const isSameProcess = held.bootId === link.bootId;
      if (isSameProcess && !this.#isChooser) break;
      const isAlive = await held.answers(this.#context.times.probeMs);
      if (link.isEnded) return;
      if (this.#current !== held) continue;
      if (isAlive) return this.#reject(link, isSameProcess);
      if (isSameProcess) break;
      this.#giveUp(held, probeTimedOut(this.#context.times.probeMs));
    }
    if (link.isEnded) return;
    if (!this.#isRunning) return link.close();
    if (this.#isChooser) link.sendUp();
    if (this.generations.verdictOn(link.bootId) === 'supported') this.#show(link);
    else await this.#askForGeneration(link);
  }

  /** No channel gets this link. Both sides dial again, and the next handshake with that process has the verdict. */
  async #askForGeneration(link: PhysicalLink): Promise<void> {
    if (this.generations.verdictOn(link.bootId) === 'unknown') await this.generations.askOver(link);
    link.notice('replaced');
    link.close();
  }

  /**
   * Refuses a second process with the peer's identity while the first process still answers
   * (guarantee M6 Duplicate identity).
   */
  async #isOnlyProcess(link: PhysicalLink): Promise<boolean> {
    for (let held = this.#current; held !== undefined && held.bootId !== link.bootId; held = this.#current) {
      const isAlive = await held.answers(this.#context.times.probeMs);
      if (link.isEnded) return false;
      if (this.#current !== held) continue;
      if (isAlive) {
        this.#reject(link, false);
        return false;
      }
      this.#giveUp(held, probeTimedOut(this.#context.times.probeMs));
    }
    return true;
  }

  #reject(link: PhysicalLink, isSameProcess: boolean): void {
    if (!isSameProcess) {
      const { refusals } = this.#context;
      const message = this.#banned.has(link.bootId)
        ? `A process claims the identity of ${this.endpoint.name}, but an operator chose to keep a different process with that identity.`
        : `A second process claims the identity of ${this.endpoint.name}, but the original process is still responding.`;
      refusals.note({ peer: this.endpoint.id, address: link.remote, code: 'IDENTITY_IN_USE', message });
    }
    link.notice(isSameProcess ? 'replaced' : 'identity-in-use');
    link.close();
  }

  #show(link: PhysicalLink): void {
    const { logger, channels, refusals, times } = this.#context;
    const before = this.#current ?? this.#leaving?.link;
    this.#leaving?.timer.cancel();
    this.#leaving = undefined;
    this.#dialler.stop();
    // Another process has answered, so the process that was linked is gone.
    if (this.#suspicion !== undefined && this.#suspicion.link.bootId !== link.bootId) this.#notifyLost();
    this.#suspicion?.timer.cancel();
    this.#suspicion = undefined;
    if (before !== undefined && before.bootId !== link.bootId) {
      before.endChannels({
        kind: 'reset',
        message: 'The peer process was replaced by a new one.',
      });
      this.#notifyLost();
    }

    this.#current = link;
    link.isUp = true;
    link.watch.start(times.watchMs);
    refusals.clear(this.endpoint.id);
    this.#setIdentityInUse(false);
    logger.info(`linked to ${this.endpoint.name}`, { peer: link.peer, bootId: link.bootId, remote: link.remote });
    link.comparePorts();
    channels.show(link);
    if (before !== undefined) {
      before.endChannels({
        kind: 'replaced',
        message: 'The peer link was replaced by a newer connection to the same peer process.',
      });
      before.notice('replaced');
      before.close();
    }
    this.#context.onChange();
  }

  #giveUp(link: PhysicalLink, reason: CloseReason): void {
    link.close('at once');
    this.#lose(link, reason);
  }

  /** The current link has closed: finds out immediately whether the peer is lost. */
  #lose(link: PhysicalLink, end: LinkEnd): void {
    const { runtime, logger, times } = this.#context;
    if (this.#current === link) this.#current = undefined;
    link.endChannels(end);
    if (!this.#isRunning) return;
    logger.warn(`the link to ${this.endpoint.name} was closed: ${end.message}`, { peer: link.peer, kind: end.kind });
    this.#suspicion?.timer.cancel();
    const timer = runtime.setTimer(times.lossJitterMs(), () => {
      if (this.#suspicion?.timer === timer) this.#suspicion.isOver = true;
      this.#considerLoss();
    });
    this.#suspicion = { link, timer, isOver: false };
    this.#dialler.dial();
    this.#context.onChange();
  }

  /**
   * A refusal ends the wait, since the peer's process is almost certainly gone. That does not hold behind a proxy: its
   * restart closes the links of both followers and refuses their dials, so PreVote would not protect the leader, which
   * needs the wait to dial them itself.
   */
  #onDialRefused(): void {
    if (this.#suspicion?.link.isDirect !== true) return;
    this.#dialler.slowDown();
    this.#suspicion.timer.cancel();
    this.#suspicion.isOver = true;
    this.#considerLoss();
  }

  /** The peer counts as lost once the wait is over, unless the same process has completed a handshake meanwhile. */
  #considerLoss(): void {
    const suspicion = this.#suspicion;
    if (suspicion === undefined || !suspicion.isOver || this.#current !== undefined) return;
    for (const link of this.#candidates) if (link.bootId === suspicion.link.bootId && !link.isEnded) return;
    this.#suspicion = undefined;
    this.#notifyLost();
  }

  #notifyLost(): void {
    this.#context.logger.warn(`lost contact with ${this.endpoint.name}`, { peer: this.endpoint.id });
    this.#context.onLost(this.endpoint.id);
  }

  #isOfOurs(link: PhysicalLink): boolean {
    const instance = this.#context.self.instance();
    if (instance === null || link.instance === null || link.instance === instance) return true;
    const message = `${this.endpoint.name} belongs to triad instance ${link.instance}, but this server belongs to ${instance}. One of the two data directories belongs to another triad.`;
    this.#context.refusals.note({ peer: link.peer, address: link.remote, code: 'OTHER_INSTANCE', message });
    link.close();
    if (this.#current === link) this.#lose(link, { kind: 'protocol', message });
    return false;
  }

  #setIdentityInUse(isInUse: boolean): void {
    if (isInUse) this.#notifiedInUseMs = this.#context.runtime.monotonic();
    if (this.isIdentityInUse === isInUse) return;
    this.isIdentityInUse = isInUse;
    if (isInUse) {
      const { logger } = this.#context;
      logger.error(
        `IDENTITY_IN_USE: ${this.endpoint.name} is connected to another process with this server's identity. Stop either that process or this server.`,
      );
    }
    this.#context.onChange();
  }

  #refuse(error: unknown, address: string): void {
    if (!isLicError(error) || error.code === 'HANDSHAKE_ABORTED') return;
    this.#context.refusals.note({ peer: this.endpoint.id, address, code: error.code, message: error.message });
  }
}

function probeTimedOut(probeMs: number): CloseReason {
  return { kind: 'timeout', message: `The peer process did not respond for ${probeMs} ms.` };
}
