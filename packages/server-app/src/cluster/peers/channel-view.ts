import { LicError, type PeerId, type PeerLink } from '@lic/interfaces';
import { peerLimits } from './peer-frames.ts';

/** How a link ended. */
export type LinkEnd = Parameters<Parameters<PeerLink['onClose']>[0]>[0];

/** The link that carries the frames of all channels. */
export interface LinkCarrier {
  readonly peer: PeerId;
  readonly bootId: string;
  /** Whether frames may be sent now. */
  readonly isUp: boolean;
  /** Sends the peer the number that stands for a channel, and returns that number. */
  announce(name: string): number;
  /** Sends a frame of a channel by its number. */
  sendData(id: number, payload: Uint8Array): boolean;
  drained(): Promise<void>;
}

/** A peer link that is restricted to one channel. The peer network hands these out. */
export class ChannelView implements PeerLink {
  readonly peer: PeerId;
  readonly bootId: string;
  readonly #link: LinkCarrier;
  readonly #name: string;
  #id: number | undefined;
  #receiver: ((frame: Uint8Array) => void) | undefined;
  /** Frames that came before there was a receiver. */
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #listeners: ((end: LinkEnd) => void)[] = [];
  #end: LinkEnd | undefined;

  constructor(link: LinkCarrier, name: string) {
    this.peer = link.peer;
    this.bootId = link.bootId;
    this.#link = link;
    this.#name = name;
  }

  send(frame: Uint8Array): boolean {
    if (!this.#link.isUp) return false;
    this.#id ??= this.#link.announce(this.#name);
    return this.#link.sendData(this.#id, frame);
  }

  drained(): Promise<void> {
    return this.#link.drained();
  }

  onFrame(receiver: (frame: Uint8Array) => void): void {
    this.#receiver = receiver;
    if (this.#waiting.length > 0) queueMicrotask(() => this.#deliver());
  }

  onClose(listener: (end: LinkEnd) => void): void {
    const end = this.#end;
    if (end === undefined) this.#listeners.push(listener);
    else queueMicrotask(() => listener(end));
  }

  /**
   * Delivers a frame. Returns `CHANNEL_OVERRUN` if too many frames wait for a receiver: dropping a frame would be worse
   * than opening a new link.
   */
  receive(frame: Uint8Array): LicError | undefined {
    if (this.#receiver !== undefined && this.#waiting.length === 0) {
      this.#receiver(frame);
      return undefined;
    }
    this.#waiting.push(frame);
    this.#waitingBytes += frame.length;
    if (this.#waiting.length <= peerLimits.waitingFramesMax && this.#waitingBytes <= peerLimits.waitingBytesMax)
      return undefined;
    const message = `${this.#waiting.length} frames are queued on channel "${this.#name}", which has no reader on this server.`;
    return new LicError('CHANNEL_OVERRUN', message);
  }

  /** Notifies every listener once that the link has ended, after delivering the frames that arrived before. */
  end(end: LinkEnd): void {
    if (this.#end !== undefined) return;
    if (this.#receiver !== undefined) this.#deliver();
    this.#end = end;
    const listeners = this.#listeners;
    this.#listeners = [];
    for (const listener of listeners) listener(end);
  }

  #deliver(): void {
    const frames = this.#waiting;
    this.#waiting = [];
    this.#waitingBytes = 0;
    for (const frame of frames) this.#receiver?.(frame);
  }
}
