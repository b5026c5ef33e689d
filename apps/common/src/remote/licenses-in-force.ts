import { type License, parseLicense, splitLicenses } from '@lic/core';
import { licenseFileText } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { connect, unwrapped } from './requests.ts';
import type { Access, KnownServer } from './server-list.ts';

/** The licenses that a server has. */
export interface LicensesOfServer {
  /** `text` is the signed file. */
  readonly files: readonly { readonly license: License; readonly text: string }[];
  /** Otherwise the server has no quorum, and the licenses may be outdated. */
  readonly isCurrent: boolean;
}

/**
 * Reads the active licenses from the servers' welcomes, which every client gets. The leader's are
 * preferred. Throws the first server's error if none answers.
 */
export async function askLicenses(servers: readonly KnownServer[], access: Access): Promise<LicensesOfServer> {
  const answers = await Promise.allSettled(
    servers.map(async (server) => {
      await using connection = await connect(server, access);
      return connection.welcome;
    }),
  );
  const welcomes = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
  const current =
    welcomes.find(({ state }) => state === 'in-control') ?? welcomes.find(({ state }) => state === 'standby');
  const text = (current ?? welcomes[0])?.license;
  if (text === undefined) {
    const failure = answers.find((answer) => answer.status === 'rejected');
    throw unwrapped(failure?.reason ?? new LicError('NOT_READY', 'The servers have no license yet.'));
  }
  const files = splitLicenses(text).map((one) => ({ license: parseLicense(one), text: licenseFileText(one) }));
  return { files, isCurrent: current !== undefined };
}
