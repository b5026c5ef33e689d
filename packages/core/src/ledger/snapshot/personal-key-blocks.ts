import { personalKeysVersion } from '../contract/ledger-versions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { streamKey } from '../state/personal-key-table.ts';
import type { ByteWriter } from './byte-writer.ts';

/** Begins a block with personal keys. These blocks precede all records, since queue entries refer to keys. */
export const personalKeysTag = 253;

/** The blocks of the personal keys as of the call. Each block is written when it is consumed. */
export function personalKeyBlocks(state: LedgerState, writer: ByteWriter, blockBytes: number): Iterable<Uint8Array> {
  const { current, former } = state.personalKeys;
  const keys = state.version < personalKeysVersion ? [] : [...current.values(), ...former.values()];
  function* blocks(): Generator<Uint8Array> {
    let at = 0;
    while (at < keys.length) {
      writer.byte(personalKeysTag);
      while (at < keys.length && writer.length < blockBytes) streamKey(writer, keys[at++]!);
      yield writer.take();
    }
  }
  return blocks();
}
