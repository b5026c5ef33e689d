import type { EventEmitter } from 'node:events';
import { expectPrivateApi } from './expect-private-api.ts';

type WebSocket = EventEmitter & { readonly _receiver?: { readonly _buffers?: unknown; readonly _fragments?: unknown } };

/** The number of chunks and fragments that a `WebSocket` of `ws` holds of an incomplete message. */
export function piecesHeldBy({ _receiver }: WebSocket): number {
  const chunks = _receiver?._buffers;
  const fragments = _receiver?._fragments;
  expectPrivateApi(Array.isArray(chunks) && Array.isArray(fragments), "_buffers and _fragments of ws's _receiver");
  return chunks.length + fragments.length;
}
