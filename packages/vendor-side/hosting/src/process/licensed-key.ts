import { parseLicense, splitLicenses } from '@lic/core';
import type { CustomerRecord } from './customer-record.ts';

/**
 * Whether the record's file names another server key than this one. The hosting secret was replaced then, and either the
 * file or this process is of an earlier generation.
 */
export function namesOtherKey({ sale }: CustomerRecord, identityKey: string): boolean {
  // This saves a waking server from parsing the file. The server itself checks that the file names it.
  if (sale?.license === undefined || sale.license.text.includes(`"${identityKey}"`)) return false;
  try {
    // All licenses of a file name the same server.
    const [first] = splitLicenses(sale.license.text);
    return first !== undefined && !parseLicense(first).servers.some(({ key }) => key === identityKey);
  } catch {
    // The server's start reports what is wrong with such a file.
    return false;
  }
}
