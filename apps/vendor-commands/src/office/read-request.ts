import { existsSync } from 'node:fs';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { plain } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { LicError } from '@lic/interfaces';
import { type LicenseRequest, parseRequest } from '@lic/vendor';

/** A field that `lic identity` prints, as a line or in JSON. Each value has a prefix with a colon, unlike prose. */
const fieldPattern = /\b(key|hostId|address)(?:": ?"|[^\S\n]+)([\w+.-]+:[^\s"]+)/g;

/** Reads the file of `--request` or `--rehost`. */
export async function readRequest(path: string): Promise<LicenseRequest> {
  if (/^(?:host|machine|product|mac):/i.test(path) && !existsSync(path))
    throw usageError(
      '--rehost and --request expect a file created by lic request on a server, not a host id. For a single seat, specify the machine with --host-id.',
    );
  return requestIn(await readText(path, fileKinds.request), path);
}

/**
 * Parses what `lic request` writes, or what `lic identity` has printed on one or more machines.
 *
 * @throws `REQUEST_INVALID`.
 */
export function requestIn(text: string, source: string): LicenseRequest {
  // Licenses and terms list servers too, and must not pass for a request.
  if (/"(?:licRequest|servers)"/.test(text)) return parseRequest(text, source);
  const servers: Record<string, string>[] = [];
  for (const [, name = '', value = ''] of text.matchAll(fieldPattern)) {
    if (name === 'key') servers.push({});
    const server = servers.at(-1);
    if (server !== undefined) server[name] ??= value;
  }
  const invalid = (why: string) => new LicError('REQUEST_INVALID', `The request ${plain(source)} ${why}`);
  if (servers.length === 0) throw invalid('is neither a file from lic request nor the output of lic identity.');
  if (!servers.every((server) => 'address' in server))
    throw invalid("is missing a server's address. Add this line below its key: address tls://HOST:7411");
  return parseRequest(JSON.stringify({ licRequest: 1, servers }), source);
}
