import { directoryVersion } from '../contract/ledger-versions.ts';
import { streamMember } from '../state/directory-groups.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { flag } from '../state/record-fields.ts';
import type { ByteWriter } from './byte-writer.ts';

/** Begins a block with members of a directory group. These blocks precede all records, since rules count by group. */
export const directoryTag = 254;

/**
 * The blocks of the directory's groups as of the call. Only the lists are copied immediately; each block is written
 * when it is consumed.
 */
export function directoryBlocks(state: LedgerState, writer: ByteWriter, blockBytes: number): Iterable<Uint8Array> {
  const groups = state.version < directoryVersion ? [] : [...state.directory.byName];
  const copies = groups.map(([name, { isRead, members }]) => ({ name, isRead, members: [...members.values()] }));
  function* blocks(): Generator<Uint8Array> {
    for (const { name, isRead, members } of copies) {
      let at = 0;
      do {
        writer.byte(directoryTag);
        writer.text(name);
        flag(writer, isRead);
        while (at < members.length && writer.length < blockBytes) streamMember(writer, members[at++]!);
        yield writer.take();
      } while (at < members.length);
    }
  }
  return blocks();
}
