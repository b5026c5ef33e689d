import type { DiskConsensusContext, StoreContents } from '@lic/interfaces';
import { recoveryWrite } from '../core/recovery.ts';

/**
 * Carries out `lic recover` before the server starts Raft: writes a configuration with this server as the only member,
 * and returns the store's new contents. May be repeated after a crash. Rejects with the store's errors.
 */
export async function recover({
  contents,
  formation,
  logger,
  self,
  store,
}: DiskConsensusContext): Promise<StoreContents> {
  // A damaged log can't be continued. The engine reports it.
  if (contents.damage !== undefined) return contents;
  const recovery = recoveryWrite(self, { ...contents, members: formation.members });
  if (recovery === null) return contents;
  const { reset, vote, entry } = recovery;
  if (reset !== null) await store.resetTo(reset);
  await store.write({ vote, entries: [entry] });
  logger.warn('this server is now the only member', { index: entry.index, term: entry.term });
  return { ...contents, vote, entries: reset === null ? [...contents.entries, entry] : [entry] };
}
