import { splitLicenses, type UsageCheckOptions, type UsageLines } from '@lic/core';
import { linesOfPaths } from '@lic/usage/node';
import { whyNoFile } from '../../files/read-file.ts';
import { readLicenses } from '../../keys/license-input.ts';
import { hostedSeatsOf, resolveAccess, resolveServers, resolveVendorKey } from '../../remote/server-list.ts';
import { signUsage, usagePages } from '../../remote/usage-pages.ts';
import { backupHeadIn, usageRecordIn } from '../../site/backup/backup-file.ts';
import type { AdminOptions } from '../admin/admin.ts';

/** Options of every command of `lic report`. */
export interface SourceOptions extends AdminOptions {
  /** The files of the license that was in force before the first record. */
  readonly license?: readonly string[];
}

/** A usage record, with the keys and licenses that verify its signatures. */
export interface RecordSource {
  readonly lines: AsyncIterable<UsageLines>;
  readonly trust: Pick<UsageCheckOptions, 'vendorKey' | 'licenses' | 'licensesAtEnd'>;
}

/**
 * Opens the usage record in the given files, directories or backup. Without paths, it asks the servers to sign their
 * record and then reads it from them.
 */
export async function openRecord(paths: readonly string[], options: SourceOptions): Promise<RecordSource> {
  const hosted = paths.length === 0 ? await hostedSeatsOf(options) : undefined;
  const vendorKey = hosted?.vendorKey ?? (await resolveVendorKey(options));
  const { license } = options;
  const trust = {
    ...(vendorKey === undefined ? {} : { vendorKey }),
    ...(license === undefined ? {} : { licenses: splitLicenses(await readLicenses(license)) }),
  };
  const [path = ''] = paths;
  const backup = paths.length === 1 ? await backupHeadIn(path) : undefined;
  if (backup !== undefined)
    return { lines: usageRecordIn(path), trust: { ...trust, licensesAtEnd: splitLicenses(backup.license) } };
  if (paths.length > 0) return { lines: linesOfPaths(paths, { whyRefused: whyNoFile }), trust };
  const [servers, access] = [await resolveServers(options), await resolveAccess(options)];
  const { last, licenses } = await signUsage(servers, access);
  return {
    lines: usagePages(servers, access, last),
    trust: { ...trust, ...(licenses && { licensesAtEnd: licenses }) },
  };
}
