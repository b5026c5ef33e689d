import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { printError } from '@lic/common/src/output/print.ts';
import { looksLikeSecret } from '@lic/runtime/internal/files';
import { Office } from '@lic/vendor';
import { ignoreOfficeSecrets } from '@lic/vendor/internal';
import type { OfficeStore } from '@lic/vendor/store';
import { openDirectory } from './owned-directory.ts';

const misnamedSecretWarning =
  'Warning: The value of --secret or LIC_OFFICE_SECRET looks like a secret, but is treated as a file name. The actual secret is stored in the file with that name. Rename the file, back it up, and specify the new path.';

/** The options of every command that works in a vendor's office. */
export interface OfficeOptions {
  /** A directory, or a URL. */
  readonly office: string;
}

/** The options of a command that may need the office's secret. */
export interface SecretOptions extends OfficeOptions {
  /** The path of the office's secret. */
  readonly secret?: string | undefined;
}

/**
 * Opens the store at a place that a user has named. The caller closes it.
 *
 * @throws `USAGE` for a place that is neither a directory nor a database, such as `host:path` or another kind of URL.
 */
export async function openStore(place: string): Promise<OfficeStore> {
  if (!/^\s*postgres(?:ql)?:/i.test(place)) return openProtectedDirectory(place);
  const { PostgresStore } = await import('@lic/office-postgres');
  return new PostgresStore(place);
}

/** In a new clone, the rules must be there before somebody copies the secret into it. */
async function openProtectedDirectory(path: string): Promise<OfficeStore> {
  const directory = await openDirectory(path);
  if (existsSync(join(path, 'catalog.yaml'))) await ignoreOfficeSecrets(path);
  return directory;
}

/** Opens the office that a command works in. The caller closes its store. */
export async function openOffice({ office, secret }: SecretOptions): Promise<Office> {
  const store = await openStore(office);
  try {
    const opened = new Office(store, { secret });
    if (secret !== undefined && looksLikeSecret(secret)) printError(misnamedSecretWarning);
    return opened;
  } catch (error) {
    await store.close();
    throw error;
  }
}
