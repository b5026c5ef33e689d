import { unlessMissing } from './directory/files.ts';
import type { CustomerStorage } from './hosting-storage.ts';

type Usage = CustomerStorage['usage'];

/** The names in a customer's usage directory, which does not exist before the first record. */
export async function usageNames({ fileSystem, folder }: Usage): Promise<readonly string[]> {
  return (await unlessMissing(fileSystem.list(folder))) ?? [];
}

/** The size of a file in that directory. */
export async function usageFileBytes({ fileSystem, folder }: Usage, name: string): Promise<number> {
  const file = await fileSystem.open(`${folder}/${name}`, 'read');
  try {
    return await file.sizeBytes();
  } finally {
    await file.close();
  }
}
