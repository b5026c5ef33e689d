// The changes to a data directory for `lic repair --join` (guarantee M9 One instance grants). One write of the
// directory's record decides: after a crash before it the server has all its data, and after it the next start does
// the rest.
import type { LogStore, Runtime, StoreContents } from '@lic/interfaces';
import {
  type DirectoryRecord,
  encodeDirectoryRecord,
  generateId,
  readDirectoryRecord,
} from '../../cluster/forming/directory-record.ts';
import type { RestartRequest } from '../../cluster/replica/restart-request.ts';
import type { UsageOptions } from '../../options/server-options.ts';
import { setRecordsAside } from '../../usage/records-aside.ts';
import { withStore } from './directory-restarts.ts';

type Rejoining = NonNullable<DirectoryRecord['rejoining']> & { readonly copyName: string };

/** Copies the log, and then records which instance the directory joins. {@link openForRejoin} empties it. */
export function restartRejoined(
  store: LogStore,
  runtime: Runtime,
  { why, rejoining }: { readonly why: string; readonly rejoining: Rejoining },
): RestartRequest {
  let isCopied = false;
  return {
    why,
    prepare: () =>
      withStore(store, async () => {
        if (!isCopied) await store.keepCopy?.(rejoining.copyName);
        isCopied = true;
        await store.saveOwner(encodeDirectoryRecord({ incarnation: generateId(runtime), rejoining }));
      }),
  };
}

/** Opens the store. If its server rejoins, first sets the usage files aside and removes the log, which has been copied. */
export async function openForRejoin(store: LogStore, usage: UsageOptions | undefined): Promise<StoreContents> {
  const contents = await store.open();
  // An unreadable record is refused with its reason when the triad is joined.
  const record = await readDirectoryRecord(store).catch(() => undefined);
  if (record?.rejoining?.copyName === undefined) return contents;
  const { copyName, ...rejoining } = record.rejoining;
  if (usage !== undefined) await setRecordsAside(usage, copyName);
  // Without its record, the empty directory would join whichever instance answers first.
  await store.wipe({ keepsOwner: true });
  await store.saveOwner(encodeDirectoryRecord({ ...record, rejoining }));
  await store.close();
  return store.open();
}
