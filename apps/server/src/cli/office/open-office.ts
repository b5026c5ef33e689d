import { Office, OfficeDirectory } from '@lic/vendor';
import type { OfficeStore } from '@lic/vendor/store';

/** The options of every command that works in a vendor's office. */
export interface OfficeOptions {
  /** A directory, or a URL. */
  readonly office: string;
  /** The path of the office's secret. */
  readonly secret?: string | undefined;
}

/** Opens the store at a place that a user has named. The caller closes it. */
export function openStore(place: string): Promise<OfficeStore> {
  return Promise.resolve(new OfficeDirectory(place));
}

/** Opens the office that a command works in. The caller closes its store. */
export async function openOffice({ office, secret }: OfficeOptions): Promise<Office> {
  return new Office(await openStore(office), { secret });
}
