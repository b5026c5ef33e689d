import { splitLicenses, type UsageCheckOptions, type UsageLines } from '@lic/core';
import { backupHeadIn, usageRecordIn } from '../backup/backup-file.ts';
import type { AdminOptions } from '../commands/admin.ts';
import { resolveAccess, resolveServers, resolveVendorKey } from '../servers/server-list.ts';
import { signUsage, usagePages } from '../servers/usage-pages.ts';
import { readLicenses } from '../triad/folder-license.ts';
import { linesOfPaths } from './record-files.ts';

/** Options of every verb of `lic report`. */
export interface SourceOptions extends AdminOptions {
  /** Files of the license that was in force before the first record. */
  readonly license?: readonly string[];
}

/** A usage record, with the keys and licenses that verify its signatures. */
export interface RecordSource {
  readonly lines: AsyncIterable<UsageLines>;
  readonly trust: Pick<UsageCheckOptions, 'vendorKey' | 'licenses' | 'licensesAtEnd'>;
}

/** The record in files and folders or in a backup, else that of the servers, which sign it first. */
export async function openRecord(paths: readonly string[], options: SourceOptions): Promise<RecordSource> {
  const vendorKey = await resolveVendorKey(options);
  const { license } = options;
  const trust = {
    ...(vendorKey === undefined ? {} : { vendorKey }),
    ...(license === undefined ? {} : { licenses: splitLicenses(await readLicenses(license)) }),
  };
  const [path = ''] = paths;
  const backup = paths.length === 1 ? await backupHeadIn(path) : undefined;
  if (backup !== undefined)
    return { lines: usageRecordIn(path), trust: { ...trust, licensesAtEnd: splitLicenses(backup.license) } };
  if (paths.length > 0) return { lines: linesOfPaths(paths), trust };
  const [servers, access] = [await resolveServers(options), await resolveAccess(options)];
  const { last, licenses } = await signUsage(servers, access);
  return {
    lines: usagePages(servers, access, last),
    trust: { ...trust, ...(licenses && { licensesAtEnd: licenses }) },
  };
}
