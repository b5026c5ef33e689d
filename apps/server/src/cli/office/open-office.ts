import { Office } from '@lic/vendor';
import type { OfficeStore } from '@lic/vendor/store';
import { usageError } from '../../system/usage-error.ts';
import { openDirectory } from './owned-directory.ts';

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

/** Opens the store at a place that a user has named. The caller closes it. */
export async function openStore(place: string): Promise<OfficeStore> {
  if (/^postgres(?:ql)?:|^[\w+:]{2,}:\/\//i.test(place)) {
    const { PostgresStore } = await import('@lic/office-postgres');
    return new PostgresStore(place);
  }
  // A mistyped URL must not become a path, which messages would show with its password.
  if (/^[^/\\]{2,}:.*@|\/\/.*:.*@|password=/.test(place))
    throw usageError('An office must be a directory, or a URL that begins with postgres://.');
  return openDirectory(place);
}

/** Opens the office that a command works in. The caller closes its store. */
export async function openOffice({ office, secret }: SecretOptions): Promise<Office> {
  return new Office(await openStore(office), { secret });
}
