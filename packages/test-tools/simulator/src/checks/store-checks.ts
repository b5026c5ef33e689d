import type { LogStore } from '@lic/interfaces';
import { watching } from '../cluster/watching.ts';
import type { Fail } from './violation.ts';

/** A disk that may have been damaged. */
export interface DamageableDisk {
  /** The location of damage in synced data; undefined if there is none, or a store has read it since. */
  damagedAt: { readonly file: string; readonly offset: number } | undefined;
}

/**
 * Watches the calls between a server and its store: damage in the middle of a log must be reported, and not be cut off
 * like a torn tail (I8).
 */
export function watchForDamage(
  store: LogStore,
  { server, disk, fail }: { readonly server: string; readonly disk: DamageableDisk; readonly fail: Fail },
): LogStore {
  const open: LogStore['open'] = async () => {
    const contents = await store.open();
    const { damagedAt } = disk;
    disk.damagedAt = undefined;
    if (damagedAt !== undefined && contents.damage === undefined)
      fail('I8', `${server} reports its log as intact, although ${damagedAt.file} is damaged at ${damagedAt.offset}`);
    return contents;
  };
  return watching(store, { open });
}
