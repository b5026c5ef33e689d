import type { CloseReason, Connection, Frame } from '@lic/interfaces';
import { hashBytes, hashText } from '@lic/runtime/internal/virtual';

/** Records the events of one connection, and lets a test wait for them. */
export interface Recorder {
  readonly connection: Connection;
  readonly frames: readonly Frame[];
  /** All close events. More than one violates the contract. */
  readonly reasons: readonly CloseReason[];
  /** Frames that arrived after the close event, which violates the contract. */
  readonly lateFrames: number;
  /** Resolves with all frames once `count` have arrived. */
  received(count: number): Promise<readonly Frame[]>;
  /** Resolves at the close event. */
  readonly ended: Promise<CloseReason>;
  /** Sets the receiver, if {@link record} was asked not to. */
  listen(): void;
}

/** Records `connection`. With `hasNoReceiver` no receiver is set until `listen`. */
export function record(connection: Connection, { hasNoReceiver = false } = {}): Recorder {
  const frames: Frame[] = [];
  const reasons: CloseReason[] = [];
  let waiting: { readonly count: number; readonly resolve: (frames: readonly Frame[]) => void }[] = [];
  let lateFrames = 0;
  let end: (reason: CloseReason) => void = () => {};
  const ended = new Promise<CloseReason>((resolve) => {
    end = resolve;
  });
  connection.onClose((reason) => {
    reasons.push(reason);
    end(reason);
  });
  const listen = (): void =>
    connection.onFrame((frame) => {
      frames.push(frame);
      if (reasons.length > 0) lateFrames++;
      for (const { count, resolve } of waiting) if (frames.length >= count) resolve(frames);
      waiting = waiting.filter(({ count }) => frames.length < count);
    });
  if (!hasNoReceiver) listen();
  return {
    connection,
    frames,
    reasons,
    get lateFrames() {
      return lateFrames;
    },
    ended,
    listen,
    received: (count) =>
      new Promise((resolve) => {
        if (frames.length >= count) resolve(frames);
        else waiting.push({ count, resolve });
      }),
  };
}

/** Formats a frame so that different frames give different texts. Long frames are abbreviated. */
export function show(frame: Frame): string {
  if (typeof frame === 'string')
    return frame.length <= 100 ? `text ${frame}` : `text ${frame.length} ${checksum(frame)}`;
  return `bytes ${frame.length} ${checksum(frame)}`;
}

/** FNV-1a: tests compare megabytes, and an element-wise comparison would take seconds. */
function checksum(frame: Frame): string {
  const hash = typeof frame === 'string' ? hashText(frame) : hashBytes(frame);
  return (hash >>> 0).toString(16);
}

/** Bytes that differ by `seed` and position. */
export function someBytes(byteCount: number, seed = 0): Uint8Array {
  const bytes = new Uint8Array(byteCount);
  for (let at = 0; at < byteCount; at++) bytes[at] = (at * 31 + seed * 7 + (at >> 8)) & 0xff;
  return bytes;
}
