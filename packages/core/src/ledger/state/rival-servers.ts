import type { RivalServer } from '../contract/views.ts';
import type { FieldStream } from './field-stream.ts';
import { flag } from './record-fields.ts';

/** Streams the servers of the instances that the ledger yields to. A snapshot reader has none yet, and gets the stored ones. */
export function streamRivals(stream: FieldStream, rivals: readonly RivalServer[]): readonly RivalServer[] {
  return Array.from({ length: stream.uint(rivals.length) }, (_, at) => ({
    server: stream.text(rivals[at]?.server ?? ''),
    instance: stream.text(rivals[at]?.instance ?? ''),
    hasRejoined: flag(stream, rivals[at]?.hasRejoined ?? false),
    leaseExtensionMs: stream.uint(rivals[at]?.leaseExtensionMs ?? 0),
    waitMsMin: stream.uint(rivals[at]?.waitMsMin ?? 0),
  }));
}
