import { logDirectory } from '@lic/common/src/config/data-paths.ts';
import { nodeFileSystem } from '@lic/consensus';
import { peekOwner } from '@lic/consensus/internal';
import { decodeDirectoryRecord } from '@lic/server-app/internal';

/** The triad instance that a data directory belongs to. */
export interface StoredInstance {
  readonly id: string;
  /** A restore or a recovery on this server created the instance, so this server may be its only voter. */
  readonly isFounder: boolean;
}

export async function readInstance(data: string): Promise<StoredInstance | undefined> {
  try {
    const owner = await peekOwner(nodeFileSystem(), logDirectory(data));
    if (owner === undefined) return undefined;
    const { incarnation, formed } = decodeDirectoryRecord(owner);
    if (formed === undefined) return undefined;
    const { instance, members } = formed.formation;
    return { id: instance, isFounder: members.every((member) => member.incarnation === incarnation) };
  } catch {
    // A server that can't read its record grants nothing, and says why when it starts.
    return undefined;
  }
}
