import { LicError } from '@lic/interfaces';
import { termsVersion, timeStepsVersion } from '../contract/ledger-versions.ts';
import { FrozenView } from '../state/frozen-view.ts';
import { streamGlobals } from '../state/ledger-globals.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { writeRecord } from '../state/record-fields.ts';
import { firstKinds, kinds } from '../state/record-kinds.ts';
import { ByteWriter } from './byte-writer.ts';
import { directoryBlocks } from './directory-blocks.ts';
import { personalKeyBlocks } from './personal-key-blocks.ts';
import { policyPartBlocks } from './policy-part-blocks.ts';

/** The magic bytes of the first block. */
export const snapshotMagic = 'lic ledger';
/**
 * The snapshot formats, described in README.md. An earlier format is written as long as the ledger version allows
 * servers that know no later one.
 */
export const snapshotFormats = { first: 1, terms: 3, current: 4 } as const;

/** The kinds of records in a snapshot of this format. */
export function kindsOf(format: number): readonly (typeof kinds)[keyof typeof kinds][] {
  if (format === snapshotFormats.first) return firstKinds;
  return Object.values(kinds).filter((kind) => format === snapshotFormats.current || kind <= kinds.denied);
}
/** Begins the last block. */
export const endTag = 255;

/** A block ends with the first record that exceeds this size. That is about a millisecond's work. */
const blockBytes = 48 * 1024;
/** The `StateMachine` contract's limit for a chunk. */
const chunkBytesMax = 256 * 1024;

/** A snapshot that is being written. */
export interface PendingSnapshot extends AsyncIterable<Uint8Array> {
  /** Frees the snapshot's memory. Reading further chunks throws `SNAPSHOT_BROKEN_OFF`. */
  abort(): void;
}

/**
 * The state as of the call, in chunks. Only the head is written immediately. Records are written as chunks are
 * consumed, each as it was at the call. `onEnd` is called when the snapshot is complete, abandoned or aborted.
 */
export function writeSnapshot(state: LedgerState, onEnd: (snapshot: PendingSnapshot) => void): PendingSnapshot {
  const writer = new ByteWriter(2 * blockBytes);
  writeHead(writer, state);
  const head = writer.take();
  const members = directoryBlocks(state, writer, blockBytes);
  const keys = personalKeyBlocks(state, writer, blockBytes);
  const policyParts = policyPartBlocks(state.policyParts, writer);
  const view = new FrozenView(state);
  const kindsInSnapshot = kindsOf(formatOf(state));
  let isAborted = false;
  const end = () => {
    view.close();
    onEnd(snapshot);
  };
  async function* chunks(): AsyncGenerator<Uint8Array> {
    try {
      for (let at = 0; at < head.length; at += chunkBytesMax) yield head.subarray(at, at + chunkBytesMax);
      yield* members;
      yield* keys;
      yield* policyParts;
      for (const kind of kindsInSnapshot) {
        for (let block = nextBlock(kind); block !== undefined; block = nextBlock(kind)) yield block;
      }
      writer.byte(endTag);
      yield writer.take();
    } finally {
      end();
    }
  }
  const nextBlock = (kind: (typeof kinds)[keyof typeof kinds]): Uint8Array | undefined => {
    if (isAborted)
      throw new LicError('SNAPSHOT_BROKEN_OFF', 'The snapshot was aborted because too many newer ones were begun.', {
        retryable: true,
      });
    for (let record = view.next(kind); record !== undefined; record = view.next(kind)) {
      if (writer.length === 0) writer.byte(kind);
      writeRecord(writer, record);
      if (writer.length >= blockBytes) break;
    }
    return writer.length === 0 ? undefined : writer.take();
  };
  const iterator = chunks();
  const snapshot: PendingSnapshot = {
    [Symbol.asyncIterator]: () => iterator,
    abort: () => {
      isAborted = true;
      end();
    },
  };
  return snapshot;
}

function writeHead(writer: ByteWriter, state: LedgerState): void {
  writer.text(snapshotMagic);
  writer.uint(formatOf(state));
  writer.text(state.hash());
  for (const kind of kindsOf(formatOf(state))) writer.uint(state.table(kind).size);
  streamGlobals(writer, state);
  writer.text(state.licenseText);
  if (formatOf(state) === snapshotFormats.first) return;
  writer.uint(state.otherTexts.length);
  for (const text of state.otherTexts) writer.text(text);
  writer.text(state.policyText);
  writer.text(state.policyJson);
}

/** The format that all servers of the active ledger version can read. It holds all state of that version. */
function formatOf({ version }: LedgerState): number {
  if (version < termsVersion) return snapshotFormats.first;
  return version < timeStepsVersion ? snapshotFormats.terms : snapshotFormats.current;
}
