import { existsSync } from 'node:fs';
import { parseServers } from '@lic/client/node';
import { requireTransports } from '@lic/common/src/config/address.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readLicenseText } from '@lic/common/src/files/read-file.ts';
import { printError } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { parseLicense, splitLicenses } from '@lic/core';
import { serversOfLicense } from '@lic/flexnet';
import { errorMessage } from '@lic/interfaces';

/** A server of a license path. */
export interface PathServer {
  readonly address: string;
  /** `port@host` does not say whether the server has TLS. The address assumes that it has. */
  readonly isSchemeAssumed: boolean;
}

/** A colon separates entries only before `port@` or a path, since addresses and Windows paths have colons too. */
const separator = /[,;]|:(?=\d*@|\.{1,2}\/)|(?<!(?:^|[,;])[a-z]):(?=\/(?!\/))/i;

/**
 * Reads a list of servers and license files, as `lmstat -c` and LM_LICENSE_FILE have it. Like FlexNet, it skips entries
 * that can't be used, and throws only if none can.
 *
 * @param source Where the list is from, for messages.
 */
export async function readLicensePath(text: string, source: string): Promise<readonly PathServer[]> {
  const entries = existsSync(text) ? [text] : text.split(separator).map((entry) => entry.trim());
  const results = await Promise.allSettled(entries.filter(Boolean).map((entry) => readEntry(entry, source)));
  const servers = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  const errors = results.flatMap((result): unknown[] => (result.status === 'rejected' ? [result.reason] : []));
  if (results.length === 0) throw usageError(`${source} does not specify a server: expected PORT@HOST.`);
  if (servers.length === 0) throw errors[0];
  for (const error of errors) printError(errorMessage(error));
  return servers;
}

async function readEntry(entry: string, source: string): Promise<readonly PathServer[]> {
  const hasScheme = entry.includes('://');
  const isFile = !hasScheme && (/[\\/]|^[^@]*\.(?:lic|dat|json)$/i.test(entry) || existsSync(entry));
  if (!isFile)
    return requireTransports(parseServers(entry, source), source).map((address) => ({
      address,
      isSchemeAssumed: !hasScheme,
    }));
  const text = await readLicenseText(entry, fileKinds.flexnetLicense);
  const servers = text.trimStart().startsWith('{')
    ? parseLicense(splitLicenses(text)[0]).servers.map(({ address }) => ({ address, isSchemeAssumed: false }))
    : parseServers(serversOfLicense(text).join(), entry).map((address) => ({ address, isSchemeAssumed: true }));
  if (servers.length === 0)
    throw usageError(`${entry} does not specify a server: expected a line "SERVER host hostid port".`);
  return servers;
}
