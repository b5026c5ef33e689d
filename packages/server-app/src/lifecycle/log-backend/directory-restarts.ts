import type { LogStore, PeerId, Runtime, StoreContents } from '@lic/interfaces';
import { encodeDirectoryRecord, generateId, readDirectoryRecord } from '../../cluster/forming/directory-record.ts';
import { DirectoryRecordStore } from '../../cluster/forming/directory-record-store.ts';
import type { RestartRequest } from '../../cluster/replica/restart-request.ts';

/**
 * Empties the data directory, which is then resynced from the other servers. The directory stays in its triad, under a
 * fresh incarnation, and comes back as a learner (guarantee M3 Lost disks). A crash in between
 * leaves an empty directory, which peers that have formed also accept.
 */
export function restartResynced(store: LogStore, runtime: Runtime, why: string): RestartRequest {
  return {
    why,
    prepare: () =>
      withStore(store, async () => {
        // An unreadable record counts as no record: peers that have formed accept the empty directory.
        const record = await readDirectoryRecord(store).catch(() => undefined);
        await store.wipe();
        if (record !== undefined)
          await store.saveOwner(encodeDirectoryRecord({ ...record, incarnation: generateId(runtime) }));
      }),
  };
}

/**
 * Like {@link restartResynced}, for a log with committed entries that the other servers may lack: the directory is
 * copied first. The copy's name ends with `copyName`.
 */
export function restartSetAside(
  store: LogStore,
  runtime: Runtime,
  { why, copyName }: { readonly why: string; readonly copyName: string },
): RestartRequest {
  const resynced = restartResynced(store, runtime, why);
  let isCopied = false;
  return {
    why,
    prepare: async () => {
      // A second attempt must not copy the emptied directory over the first copy.
      if (!isCopied) await withStore(store, async () => void (await store.keepCopy?.(copyName)));
      isCopied = true;
      await resynced.prepare();
    },
  };
}

/** Options of a recovery. */
export interface RecoveryOptions {
  readonly store: LogStore;
  readonly runtime: Runtime;
  readonly self: PeerId;
  /** The hash of the license that this server was started with. */
  readonly licenseHash: string;
  readonly why: string;
}

/**
 * Makes the data directory the beginning of a new triad instance, and keeps the intact part of a damaged log. The
 * record is written first, so that after a crash the next start does the rest.
 */
export function restartRecovered({ store, runtime, self, licenseHash, why }: RecoveryOptions): RestartRequest {
  return {
    why,
    prepare: () =>
      withStore(store, async (contents) => {
        const recordStore = await DirectoryRecordStore.open(store, contents, runtime);
        await recordStore.recover(self, licenseHash);
        if (contents.damage !== undefined) await store.salvage();
      }),
  };
}

/**
 * Forgets the triad of a data directory that has never held any of its log: the server then looks for a triad again.
 */
export function restartForgotten(store: LogStore, why: string): RestartRequest {
  return {
    why,
    prepare: () =>
      withStore(store, async ({ entries, snapshot, damage }) => {
        if (entries.length === 0 && snapshot === undefined && damage === undefined) await store.wipe();
      }),
  };
}

/** Opens the store of a stopped server for one piece of work. */
export async function withStore(store: LogStore, work: (contents: StoreContents) => Promise<void>): Promise<void> {
  const contents = await store.open();
  try {
    await work(contents);
  } finally {
    await store.close();
  }
}
