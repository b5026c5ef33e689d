import { encodeCommand } from '@lic/core/internal/ledger';
import type { Runtime } from '@lic/interfaces';
import { findLogLoss, lossLines } from '@lic/server-app/internal';
import { chunksOf, type Salvage } from '../storage/customer-log.ts';
import type { CustomerStorage } from '../storage/hosting-storage.ts';

/** A salvage, with the lines that say what it has lost and repeated. */
export interface DescribedSalvage extends Salvage {
  readonly lines?: readonly string[] | undefined;
}

/** Cuts a damaged log back to its readable part, and repeats the lost changes of access, so that nobody regains any. */
export async function salvageCustomer(storage: CustomerStorage, runtime: Runtime): Promise<DescribedSalvage> {
  let lines: readonly string[] = [];
  const salvage = await storage.salvageLog(async (kept, lost) => {
    const { snapshot, entries } = kept;
    const stored = snapshot && {
      meta: { index: snapshot.index, term: snapshot.term, config: new Uint8Array(0) },
      chunks: chunksOf(snapshot),
    };
    const store = { readSnapshot: async () => stored, lostEntries: () => lost };
    const loss = await findLogLoss({ runtime, store, usage: storage.usage }, { snapshot: stored?.meta, entries });
    lines = lossLines(loss);
    return loss.repeated.map(encodeCommand);
  });
  return { ...salvage, lines };
}
