import { type CloseReason, type Frame, isLicError, LicError, type PeerId, type Runtime } from '@lic/interfaces';
import type * as z from 'zod';
import { setAnswerTimer } from './answer-timer.ts';
import { ChannelView, type LinkCarrier, type LinkEnd } from './channel-view.ts';
import type { ProvenConnection } from './handshake.ts';
import { LinkWatch } from './link-watch.ts';
import {
  channelSchema,
  dataHeaderBytes,
  decodeControl,
  encodeBytes,
  encodeControl,
  encodeData,
  frameTooLarge,
  frameType,
  instanceFrameSchema,
  type NoticeKind,
  noticeSchema,
  peerLimits,
  pingSchema,
} from './peer-frames.ts';

/** The callbacks of a link's owner. */
export interface LinkOwner {
  /** A frame of any kind has arrived. */
  onHeard?(): void;
  /** The peer has sent a notice about the link. */
  onNotice(link: PhysicalLink, kind: NoticeKind): void;
  /** The peer named its triad instance. */
  onInstance(link: PhysicalLink): void;
  /** The peer has violated the protocol, and the link is closed. */
  onBroken(link: PhysicalLink, error: LicError): void;
  /** The link is open, but nothing arrives. Called repeatedly while that lasts. */
  onSilent(link: PhysicalLink): void;
  /** The connection has closed. Called once. */
  onEnd(link: PhysicalLink, reason: CloseReason): void;
}

const nothing = new Uint8Array(0);
/** The channel for the large message of a probe, and for its echo. */
const probeChannel = 'probe';

/**
 * One connection to an authenticated peer: carries named channels, answers probes, and passes notices on. Channels send
 * only once it is `up`.
 */
export class PhysicalLink implements LinkCarrier {
  readonly peer: PeerId;
  readonly bootId: string;
  readonly isDialled: boolean;
  readonly remote: string;
  /** The triad instance that the peer named last. */
  instance: string | null;
  isUp = false;
  /** The connection has closed, or is being closed. */
  isEnded = false;
  /** The peer is about to replace this link. */
  isLeaving = false;
  /** The link is known to pass no proxy. */
  isDirect = false;
  readonly watch: LinkWatch;
  readonly #proven: ProvenConnection;
  readonly #runtime: Runtime;
  readonly #owner: LinkOwner;
  readonly #views = new Map<string, ChannelView>();
  /** The channels by the ids that the peer has assigned. */
  readonly #incoming: (ChannelView | undefined)[] = [];
  #outgoing = 0;
  #hasSentProbe = false;
  #pings = 0;
  readonly #pongs = new Map<number, (isAnswered: boolean) => void>();
  readonly #isReady = gate();
  readonly #isUpThere = gate();
  readonly #isOver = gate();

  constructor(proven: ProvenConnection, runtime: Runtime, owner: LinkOwner) {
    this.peer = proven.peer;
    this.bootId = proven.bootId;
    this.isDialled = proven.isDialled;
    this.remote = proven.connection.remote.address;
    this.instance = proven.instance;
    this.#proven = proven;
    this.#runtime = runtime;
    this.#owner = owner;
    this.watch = new LinkWatch(runtime, {
      heardBytes: () => proven.connection.heardBytes,
      ping: () => this.answers(peerLimits.silenceMsMax),
      onSilent: () => owner.onSilent(this),
    });
  }

  /** Begins to read. */
  open(): void {
    this.#proven.connection.markAs?.('peer');
    if (!this.isDialled) this.view(probeChannel).onFrame((payload) => this.sendProbe(payload));
    this.#proven.connection.onClose((reason) => this.#onClose(reason));
    this.#proven.receive((frame) => this.#receive(frame));
  }

  /** This link as seen through one channel. The view is created at the first call. */
  view(name: string): ChannelView {
    let view = this.#views.get(name);
    if (view === undefined) {
      view = new ChannelView(this, name);
      this.#views.set(name, view);
    }
    return view;
  }

  sendData(id: number, payload: Uint8Array): boolean {
    if (!this.isUp || this.isEnded) return false;
    this.watch.noteSent(payload.length);
    return this.#proven.connection.send(encodeData(id, payload));
  }

  /** Sends the only frame of a channel, although the link is not up. */
  sendAhead(channel: string, payload: Uint8Array): void {
    if (!this.isEnded) this.#proven.connection.send(encodeData(this.announce(channel), payload));
  }

  /** Sends the large message of a probe, or its echo. A connection carries only one, and the link in use none. */
  sendProbe(payload: Uint8Array): void {
    if (this.isUp || this.#hasSentProbe) return;
    this.#hasSentProbe = true;
    this.sendAhead(probeChannel, payload);
  }

  announce(name: string): number {
    const id = this.#outgoing++;
    if (id >= peerLimits.channelsMax)
      throw new LicError('CHANNELS_MAX', `A peer link is limited to ${peerLimits.channelsMax} channels.`);
    this.#control(frameType.channel, { id, name });
    return id;
  }

  drained(): Promise<void> {
    return this.#proven.connection.drained();
  }

  sendReady(): void {
    this.#proven.connection.send(encodeBytes(frameType.ready, nothing));
  }

  /** Resolves to true once the peer accepts this link, to false if it ends first. */
  ready(): Promise<boolean> {
    return this.#isReady.opened;
  }

  sendUp(): void {
    this.#proven.connection.send(encodeBytes(frameType.up, nothing));
  }

  /** Resolves to true once the peer has chosen this link, to false if it ends first. */
  chosen(): Promise<boolean> {
    return this.#isUpThere.opened;
  }

  notice(kind: NoticeKind): void {
    this.#control(frameType.notice, { kind });
  }

  /** Sends the peer this server's triad instance, unless the handshake has named it. */
  sendInstance(instance: string | null, always = false): void {
    if (instance !== null && (always || instance !== this.#proven.instanceSent))
      this.#control(frameType.instance, { instance });
  }

  /** Finds out whether the link {@link isDirect}, once it is up. */
  comparePorts(): void {
    const { sourcePort } = this.#proven.connection;
    if (sourcePort === undefined) return;
    const view = this.view('source-port');
    view.onFrame((frame) => {
      this.isDirect = new TextDecoder().decode(frame) === String(sourcePort);
    });
    view.send(new TextEncoder().encode(String(sourcePort)));
  }

  /** Whether the peer's process answers on this link within `limitMs`, plus the time of the link's handshake. */
  answers(limitMs: number): Promise<boolean> {
    if (this.isEnded) return Promise.resolve(false);
    const id = this.#pings++;
    return new Promise((resolve) => {
      const settle = (isAnswered: boolean) => {
        timer.cancel();
        this.#pongs.delete(id);
        resolve(isAnswered);
      };
      const timer = setAnswerTimer(this.#runtime, limitMs + this.#proven.handshakeMs, () => settle(false));
      this.#pongs.set(id, settle);
      this.#control(frameType.ping, { id });
    });
  }

  /** Closes the connection: gracefully, or immediately if the peer is probably gone. */
  close(how: 'in order' | 'at once' = 'in order'): void {
    if (how === 'in order') this.#proven.connection.close();
    else this.#proven.connection.abort();
    this.#settle();
  }

  /** Resolves as soon as the link {@link isEnded}. */
  async ended(): Promise<void> {
    await this.#isOver.opened;
  }

  /** Resolves when the connection has closed. */
  closed(): Promise<void> {
    return new Promise((resolve) => {
      this.#proven.connection.onClose(() => resolve());
    });
  }

  /** Ends the link for all channels. */
  endChannels(end: LinkEnd): void {
    this.isUp = false;
    for (const view of this.#views.values()) view.end(end);
  }

  #onClose(reason: CloseReason): void {
    this.#settle();
    this.#owner.onEnd(this, reason);
  }

  #settle(): void {
    this.isEnded = true;
    this.watch.stop();
    this.#isReady.open(false);
    this.#isUpThere.open(false);
    this.#isOver.open(true);
    for (const settle of [...this.#pongs.values()]) settle(false);
  }

  #control(type: number, body: object): void {
    if (!this.isEnded) this.#proven.connection.send(encodeControl(type, body));
  }

  #receive(frame: Frame): void {
    if (this.isEnded) return;
    this.#owner.onHeard?.();
    if (typeof frame === 'string') this.#break(garbage('Received a text frame on a peer link.'));
    else if (frame[0] === frameType.data) this.#onData(frame);
    else {
      try {
        this.#onControl(frame);
      } catch (error) {
        // Only an unreadable frame is the peer's fault. Any other error is a bug here.
        if (!isLicError(error)) throw error;
        this.#break(error);
      }
    }
  }

  #break(error: LicError): void {
    this.close('at once');
    this.#owner.onBroken(this, error);
  }

  #onData(frame: Uint8Array): void {
    const view = this.#incoming[frame[1] ?? -1];
    const refusal =
      frame.length > peerLimits.frameBytesMax
        ? frameTooLarge(frame.length, peerLimits.frameBytesMax)
        : view === undefined
          ? garbage(`Received a frame for channel ${String(frame[1])}, which the peer has not announced.`)
          : view.receive(frame.subarray(dataHeaderBytes));
    if (refusal !== undefined) this.#break(refusal);
  }

  #onControl(frame: Uint8Array): void {
    if (frame.length > peerLimits.controlBytesMax) throw frameTooLarge(frame.length, peerLimits.controlBytesMax);
    const read = <Schema extends z.ZodType>(schema: Schema): z.infer<Schema> => decodeControl(schema, frame);
    switch (frame[0]) {
      case frameType.ready:
        this.#isReady.open(true);
        return;
      case frameType.up:
        this.#isUpThere.open(true);
        return;
      case frameType.ping:
        this.#control(frameType.pong, read(pingSchema));
        return;
      case frameType.pong:
        this.#pongs.get(read(pingSchema).id)?.(true);
        return;
      case frameType.notice:
        this.#owner.onNotice(this, read(noticeSchema).kind);
        return;
      case frameType.channel: {
        const { id, name } = read(channelSchema);
        if (id !== this.#incoming.length || id >= peerLimits.channelsMax) {
          throw garbage(`Channel ${id} was announced out of order.`);
        }
        this.#incoming.push(this.view(name));
        return;
      }
      case frameType.instance:
        this.instance = read(instanceFrameSchema).instance;
        this.#owner.onInstance(this);
        return;
      default:
        throw garbage(`Received a frame of unknown type ${String(frame[0])}.`);
    }
  }
}

function garbage(message: string): LicError {
  return new LicError('FRAME_GARBAGE', message);
}

/** A promise that is resolved from outside. */
function gate(): { readonly opened: Promise<boolean>; open(value: boolean): void } {
  let open: (value: boolean) => void = () => {};
  const opened = new Promise<boolean>((resolve) => {
    open = resolve;
  });
  return { opened, open: (value) => open(value) };
}
