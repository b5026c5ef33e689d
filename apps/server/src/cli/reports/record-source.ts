import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { whyNoFile } from '@lic/common/src/files/read-file.ts';
import { readLicenses } from '@lic/common/src/keys/license-input.ts';
import type { AdminOptions } from '@lic/common/src/remote/admin.ts';
import { hostedSeatsOf, resolveAccess, resolveServers, resolveVendorKey } from '@lic/common/src/remote/server-list.ts';
import { splitLicenses, type UsageCheckOptions, type UsageLines, type UsageVerdict } from '@lic/core';
import { readUsageFileName } from '@lic/core/internal';
import { linesOfPaths } from '@lic/usage/node';
import { backupHeadIn, usageRecordIn } from '../../backup/backup-file.ts';
import { signUsage, usagePages } from '../../backup/usage-pages.ts';
import { refusingStrayLines } from './stray-lines.ts';

/** Options of every command of `lic report`. */
export interface SourceOptions extends AdminOptions {
  /** The files of the license that was active before the first record. */
  readonly license?: readonly string[];
  /** Records without a verified signature are no error. */
  readonly allowUnsigned?: boolean;
}

/** A usage record, with the keys and licenses that verify its signatures. */
export interface RecordSource {
  readonly lines: AsyncIterable<UsageLines>;
  readonly trust: Pick<UsageCheckOptions, 'vendorKey' | 'licenses' | 'licensesAtEnd' | 'allowUnsigned'>;
  /** Whether the record ends wherever a server was, so that its newest records may still await their signature. */
  readonly isLive: boolean;
}

/** Whether all records that should be signed have a verified signature. */
export function isVerified(verdict: UsageVerdict, { trust, isLive }: Omit<RecordSource, 'lines'>): boolean {
  if (verdict.broken !== null) return false;
  if (verdict.valid || trust.allowUnsigned === true) return true;
  return isLive && trust.vendorKey !== undefined && verdict.unsignedReason === 'NO_SIGNATURE';
}

/**
 * Opens the usage record in the given files, directories or backup. Without paths, it asks the servers to sign their
 * record and then reads it from them.
 */
export async function openRecord(paths: readonly string[], options: SourceOptions): Promise<RecordSource> {
  const hosted = paths.length === 0 ? await hostedSeatsOf(options) : undefined;
  const vendorKey = hosted?.vendorKey ?? (await resolveVendorKey(options));
  const { license, allowUnsigned = false } = options;
  const trust = {
    allowUnsigned,
    ...(vendorKey === undefined ? {} : { vendorKey }),
    ...(license === undefined ? {} : { licenses: splitLicenses(await readLicenses(license)) }),
  };
  const [path = ''] = paths;
  const backup = paths.length === 1 ? await backupHeadIn(path) : undefined;
  if (backup !== undefined)
    return {
      lines: usageRecordIn(path),
      trust: { ...trust, licensesAtEnd: splitLicenses(backup.license) },
      isLive: true,
    };
  if (paths.length > 0)
    return {
      lines: refusingStrayLines(linesOfPaths(paths, { whyRefused: whyNoFile })),
      trust,
      isLive: await isServersOwn(paths.at(-1) ?? ''),
    };
  const [servers, access] = [await resolveServers(options), await resolveAccess(options)];
  const { last, licenses } = await signUsage(servers, access);
  return {
    lines: usagePages(servers, access, last),
    // The machine's configuration may name the vendor's key.
    trust: {
      ...(access.vendorKey && { vendorKey: access.vendorKey }),
      ...trust,
      ...(licenses && { licensesAtEnd: licenses }),
    },
    isLive: last === undefined,
  };
}

/** Whether a path is a directory or a file as servers write them, rather than an export. */
async function isServersOwn(path: string): Promise<boolean> {
  if (readUsageFileName(basename(path, '.gz')) !== undefined) return true;
  const found = await stat(path).catch(() => undefined);
  return found?.isDirectory() === true;
}
