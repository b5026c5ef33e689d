import { readUsageFileName } from '@lic/core/internal';
import type { UsageOptions } from '../options/server-options.ts';
import { isQuarantined } from './quarantined-files.ts';

/** Where {@link setRecordsAside} puts the files. The usage directory may be a disk of its own, so they stay inside it. */
export function recordsAsidePath({ folder }: Pick<UsageOptions, 'folder'>, copyName: string): string {
  return `${folder}/records-${copyName}`;
}

/** Moves all records of a closed usage directory into a subdirectory. May be repeated after a crash. */
export async function setRecordsAside(usage: UsageOptions, copyName: string): Promise<void> {
  const { fileSystem, folder } = usage;
  const aside = recordsAsidePath(usage, copyName);
  await fileSystem.makeFolder(aside);
  for (const name of await fileSystem.list(folder)) {
    if (readUsageFileName(name) !== undefined || isQuarantined(name))
      await fileSystem.rename(`${folder}/${name}`, `${aside}/${name}`);
  }
  await fileSystem.syncFolder(aside);
  await fileSystem.syncFolder(folder);
}
