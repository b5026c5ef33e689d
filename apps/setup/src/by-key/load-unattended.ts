import { rm } from 'node:fs/promises';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { isOutcomeUnknown } from '@lic/common/src/remote/requests.ts';
import { joinLicenses, verifyLicenses } from '@lic/core';
import { startText } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { changeBy, pulledPath } from '@lic/server/src/daemon/pulled-license.ts';
import { whyNotUnattended } from '@lic/vendor/internal';
import { dueTimeMs } from './due-time.ts';
import type { OwnServer } from './own-server.ts';

/** The vendor's file is active, or is outdated. */
export interface Loaded {
  readonly changed: boolean;
  readonly message: string;
}

/** The vendor's file was not loaded. */
interface HeldBack {
  readonly reason: string;
  /** The time from which the server confirms the file automatically. `Infinity` if it needs an administrator. */
  readonly dueMs: number;
  /** The file was due, and the servers have refused it all the same. */
  readonly isOverdue: boolean;
}

/**
 * Adds the vendor's file to the active licenses, if neither the servers, the terms nor the vendor's key change, and
 * if nobody loses anything or the file is due. Otherwise it saves the file, and throws `NOT_CONFIRMED`.
 *
 * @param isSaved The text comes from the saved file, which another pull may have replaced since.
 */
export async function loadUnattended(server: OwnServer, license: string, { isSaved = false } = {}): Promise<Loaded> {
  const file = pulledPath(server.config.data);
  const outcome = await tryToLoad(server, license);
  if ('changed' in outcome) {
    await rm(file, { force: true });
    return outcome;
  }
  if (!isSaved) await replaceFile(file, license);
  const { reason, dueMs, isOverdue } = outcome;
  const sentences = ['The license file from the vendor was saved, but not loaded.', reason];
  if (dueMs !== Infinity && !isOverdue) sentences.push(`The server will load it automatically on ${startText(dueMs)}.`);
  sentences.push(`Preview it with: ${server.commandLine('license', 'add', file)} --dry-run`);
  const details = dueMs === Infinity ? { file } : { file, dueAt: new Date(dueMs).toISOString() };
  throw new LicError('NOT_CONFIRMED', sentences.join(' '), { details });
}

/** The part of {@link loadUnattended} that needs no disk. */
export async function tryToLoad(
  server: Pick<OwnServer, 'ask' | 'vendorKeys'>,
  license: string,
): Promise<Loaded | HeldBack> {
  const nowMs = await agreedTimeMs(server);
  const { files } = (await server.ask({ verb: 'licenseFiles' })).result;
  const change = changeBy(license, joinLicenses(files.map(({ text }) => text)), nowMs);
  if (change === undefined) return { changed: false, message: 'The active licenses are up to date.' };
  const reason = whyNotUnattended(change.before, change.after, nowMs);
  if (reason !== undefined) return { reason, dueMs: Infinity, isOverdue: false };
  await verifyLicenses(license, server.vendorKeys);

  const dueMs = dueTimeMs(change, nowMs);
  const isDue = dueMs <= nowMs;
  try {
    // Without a confirmation, the leader refuses any loss of seats or grants at the moment of the change.
    const { message, result } = await server.ask({ verb: 'licenseAdd', license, ...(isDue && { yes: true }) });
    return { changed: result.changed, message };
  } catch (error) {
    if (!isRefusal(error)) throw error;
    // A peer that is just restarting also causes a refusal, so a file that is due stays due.
    const staysDue = isDue || error.details['reason'] === 'NOT_CONFIRMED';
    return { reason: refusalText(error), dueMs: staysDue ? dueMs : Infinity, isOverdue: isDue };
  }
}

/**
 * The time on which the servers agree, so that one wrong clock takes no seats early. If license time is about
 * to leap to it, the file must be active before that.
 */
export async function agreedTimeMs(server: Pick<OwnServer, 'ask'>): Promise<number> {
  const { licenseTime, pendingLeapMs, needsAccept } = (await server.ask({ verb: 'time' })).result;
  return Date.parse(licenseTime) + (needsAccept === true ? 0 : Math.floor(pendingLeapMs ?? 0));
}

/** Whether the servers have refused a license, and so have certainly not loaded it. */
export function isRefusal(error: unknown): error is LicError {
  return isLicError(error) && ['ADMIN_FAILED', 'LICENSE_REFUSED'].includes(error.code) && !isOutcomeUnknown(error);
}

/** The reason of a refusal, without the parts that are meant for the sender of a request. */
export function refusalText({ message, details: { consequence } }: LicError): string {
  return typeof consequence === 'string' ? consequence : message;
}
