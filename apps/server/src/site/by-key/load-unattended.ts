import { rm } from 'node:fs/promises';
import { joinLicenses, verifyLicenses } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { whyNotUnattended } from '@lic/vendor/internal';
import { changeBy, pulledPath } from '../../daemon/pulled-license.ts';
import { replaceFile } from '../../files/replace-file.ts';
import { isOutcomeUnknown } from '../../remote/requests.ts';
import type { OwnServer } from './own-server.ts';

/**
 * Adds the vendor's file to the licenses in force, if nobody loses anything and neither the servers nor the vendor's
 * key change. Otherwise it saves the file, and throws `NOT_CONFIRMED`.
 */
export async function loadUnattended(server: OwnServer, license: string) {
  const file = pulledPath(server.config.data);
  const outcome = await tryToLoad(server, license);
  if (typeof outcome !== 'string') {
    await rm(file, { force: true });
    return outcome;
  }
  await replaceFile(file, license);
  throw new LicError(
    'NOT_CONFIRMED',
    `The vendor's file was saved, but not loaded. ${outcome} Preview it with: ${server.commandLine('license', 'add', file)} --dry-run`,
    { details: { file } },
  );
}

/** A text is the reason why the file needs an administrator. */
async function tryToLoad(server: OwnServer, license: string) {
  const { files } = (await server.ask({ verb: 'licenseFiles' })).result;
  const change = changeBy(license, joinLicenses(files.map(({ text }) => text)), runtime.now());
  if (change === undefined) return { changed: false, message: 'The licenses in force are up to date.' };
  const reason = whyNotUnattended(change.before, change.after, runtime.now());
  if (reason !== undefined) return reason;
  await verifyLicenses(license, server.vendorKeys);
  try {
    // Without a confirmation, the leader refuses any loss of seats or grants at the moment of the change.
    const { message, result } = await server.ask({ verb: 'licenseAdd', license });
    return { changed: result.changed, message };
  } catch (error) {
    const refusal =
      isLicError(error) && ['ADMIN_FAILED', 'LICENSE_REFUSED'].includes(error.code) ? error.message : undefined;
    if (refusal === undefined || isOutcomeUnknown(error)) throw error;
    return refusal.replace('Nothing has changed. ', '').replace(/ To confirm the change.*/, '');
  }
}
