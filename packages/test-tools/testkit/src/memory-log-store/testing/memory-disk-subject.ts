import { type CrashLoss, createMemoryLogStore, type MemoryDisk } from '@lic/replication/internal/in-memory';
import type { LogStoreSubject } from '../../log-store-suite/log-store-subject.ts';

/** Adapts a memory disk to the log store suite. `lose` selects what its crashes lose. */
export function memoryDiskSubject(disk: MemoryDisk, lose: CrashLoss = 'all-unsynced'): Required<LogStoreSubject> {
  return {
    makeStore: () => createMemoryLogStore(disk),
    async crash() {
      await Promise.resolve();
      disk.crash({ lose });
    },
    failNext: (fault) => disk.failNext(fault),
    async damageLog() {
      await Promise.resolve();
      disk.damage();
    },
    async damageSnapshot() {
      await Promise.resolve();
      disk.damageSnapshot();
    },
    dispose: () => Promise.resolve(),
  };
}
