import { decodeMessage, isReportFrame } from '@lic/consensus/internal';
import { channelSchema, dataHeaderBytes, decodeControl, frameType } from '@lic/server-app/internal';
import { FrameParser, type FrameSink, frameKind } from '@lic/transport-tcp/internal';
import type { SystemCall } from './system-calls.ts';

/** A message in which a server promised durability. */
export type Acknowledgement = { readonly atSeconds: number } & (
  | {
      /** Sent to the leader: the follower's log matches up to this entry. */ readonly kind: 'entries';
      readonly upTo: number;
    }
  | { /** To a client. */ readonly kind: 'grant'; readonly grant: string }
);

const frameBytesMax = 16 * 1_048_576;
const consensusChannel = 'consensus';

/** All acknowledgements that a server sent, each with the time at which its write began. */
export function acknowledgements(calls: readonly SystemCall[]): readonly Acknowledgement[] {
  const sockets = new Map<string, SocketReader>();
  const found: Acknowledgement[] = [];
  for (const { name, file, bytes, began, result } of calls) {
    if (!file.startsWith('socket:') || name === 'fdatasync' || result <= 0) continue;
    const socket = sockets.get(file) ?? new SocketReader();
    sockets.set(file, socket);
    found.push(...socket.read(bytes.subarray(0, result), began));
  }
  return found;
}

/** Parses the data written to one socket. */
class SocketReader implements FrameSink {
  #atSeconds = 0;
  #found: Acknowledgement[] = [];
  /** The numbers of the server's consensus channel. */
  readonly #consensus = new Set<number>();
  readonly #parser = new FrameParser(frameBytesMax, this);

  read(bytes: Buffer, atSeconds: number): readonly Acknowledgement[] {
    this.#atSeconds = atSeconds;
    this.#found = [];
    const problem = this.#parser.push(bytes);
    if (problem !== undefined) throw new Error(`a server wrote ${problem}`);
    return this.#found;
  }

  takeFrame(kind: number, bytes: Buffer, start: number, end: number): boolean {
    const frame = bytes.subarray(start, end);
    if (kind === frameKind.text) this.#toClient(frame);
    if (kind === frameKind.binary) this.#toPeer(frame);
    return true;
  }

  #toClient(frame: Buffer): void {
    const message = JSON.parse(frame.toString()) as { readonly t: string; readonly grant?: { readonly id: string } };
    if (message.t === 'granted' && message.grant !== undefined)
      this.#found.push({ atSeconds: this.#atSeconds, kind: 'grant', grant: message.grant.id });
  }

  #toPeer(frame: Buffer): void {
    if (frame[0] === frameType.channel) {
      const { id, name } = decodeControl(channelSchema, frame);
      if (name === consensusChannel) this.#consensus.add(id);
    }
    if (frame[0] !== frameType.data || !this.#consensus.has(frame[1] as number)) return;
    const payload = frame.subarray(dataHeaderBytes);
    if (isReportFrame(payload)) return;
    const message = decodeMessage(payload);
    if (message.type === 'appendReply')
      this.#found.push({ atSeconds: this.#atSeconds, kind: 'entries', upTo: message.match });
  }
}
