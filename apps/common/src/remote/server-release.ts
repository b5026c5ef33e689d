// Tells a server that this command supports from an older one. Results of an older server lack fields, and it ignores
// fields of requests, so the command could not rely on either.
import { isLicError, LicError } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';

/** The oldest release of a server or an office's service that this command works with. */
export const oldestSupportedRelease = '1.1.0';
const unsupportedRelease = /^(?:0\.\d\.0|1\.0\.0)$/;

type Server = StatusReport['servers'][number];

/** How the command has reached a server. */
export interface ServerRoute {
  readonly address: string;
  readonly isHosted: boolean;
}

/**
 * Whether the report of the server `name` shows that this server, or the leader that made the report, is older than the
 * oldest supported release.
 */
export function isFromOlderRelease(report: StatusReport, name: string): boolean {
  if (report.ledgerVersion !== undefined) return false;
  if (report.quorum && report.licenseHash !== null) return true;
  // Without a quorum or a license, no release reports a ledger version. Supported ones give the cause of each problem.
  const own = report.servers.find((server) => server.name === name);
  if (own?.trouble !== undefined) return own.troubleCause === undefined;
  const lost = report.noticeDetails.find(({ code }) => code === 'SERVER_LOST');
  if (lost !== undefined) return lost.cause === undefined;
  // This is the last resort, because a program that embeds the server may report any version of its own.
  return own !== undefined && hasUnsupportedVersion(own);
}

/** The error for a report that {@link isFromOlderRelease}. */
export function olderReleaseError(report: StatusReport, name: string, route: ServerRoute): LicError {
  const own = report.servers.find((server) => server.name === name);
  const leader = report.servers.find((server) => server.rank === report.inControl && server !== own);
  const asked = `server "${name}" at ${route.address}`;
  if (own !== undefined && hasUnsupportedVersion(own)) return serverTooOld(`The ${asked}`, route, own);
  if (leader === undefined) return serverTooOld(`The ${asked}`, route, { name });
  if (hasUnsupportedVersion(leader)) return serverTooOld(`The leader "${leader.name}"`, route, leader);
  return serverTooOld(`The ${asked}, or its leader "${leader.name}",`, route, { name });
}

/** The error for a failed handshake, which the oldest releases fail because their welcome lacks a field. */
export function handshakeError(error: unknown, route: ServerRoute): unknown {
  if (!isLicError(error)) return error;
  const lacksChallenge = isLicError(error.cause, 'BAD_MESSAGE') && error.cause.details['path'] === 'challenge';
  const isTooOld = lacksChallenge || error.details['reason'] === 'SERVER_TOO_OLD';
  return isTooOld ? serverTooOld(`The server at ${route.address}`, route) : error;
}

/** `subject` names the server at the start of a sentence. */
function serverTooOld(
  subject: string,
  { address, isHosted }: ServerRoute,
  { name, version }: Partial<Pick<Server, 'name' | 'version'>> = {},
): LicError {
  const release = version === undefined ? 'an older release of lic' : `lic ${version}`;
  const advice = isHosted
    ? 'Use the lic command of that release until your vendor has upgraded its hosting service.'
    : `Use the lic command of that release. To upgrade, either upgrade all servers to ${oldestSupportedRelease} first, or stop all servers and start this release on their data.`;
  return new LicError(
    'SERVER_TOO_OLD',
    `${subject} runs ${release}, but this command requires ${oldestSupportedRelease} or later. ${advice}`,
    { details: { address, ...(name !== undefined && { server: name }), ...(version !== undefined && { version }) } },
  );
}

export function isServerTooOld(error: unknown): error is LicError {
  return isLicError(error, 'SERVER_TOO_OLD');
}

function hasUnsupportedVersion({ version = '' }: Server): boolean {
  return unsupportedRelease.test(version);
}
