import { requestedAddress } from '@lic/common/src/config/server-addresses.ts';
import { loadOrMakeIdentity } from '@lic/common/src/keys/key-files.ts';
import { plain, print, printError, printTable } from '@lic/common/src/output/print.ts';
import { askStatus, bestReport, connect, tokenMissing } from '@lic/common/src/remote/requests.ts';
import { resolveAccess, resolveServers, type ServerListOptions } from '@lic/common/src/remote/server-list.ts';
import { prepareDirectory } from '@lic/common/src/system/services/standard-place.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { type License, parseLicense, splitLicenses } from '@lic/core';
import { licenseServerSchema, licensesInForce } from '@lic/core/internal';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { formatRequest, type LicenseRequest } from '@lic/vendor';
import { checkOutput, writeOutput } from './output-file.ts';

/** Options of `lic request`. */
export interface RequestOptions extends ServerListOptions {
  readonly out: string;
  /** The directory of this machine's identity key. */
  readonly identity?: string;
  readonly address?: string;
  readonly name?: string;
  readonly json?: boolean;
}

/** `lic request`: writes what a vendor needs to know about a running triad, or about this machine. */
export async function request(options: RequestOptions): Promise<number> {
  const { out, identity, address, name, servers, dir } = options;
  if (identity === undefined ? (address ?? name) !== undefined : (servers ?? dir) !== undefined)
    throw usageError(
      'Invalid combination of options. For a running triad, use --servers. For this machine, use --identity; --address and --name are valid only with --identity.',
    );
  await checkOutput(out, 'request');
  const made = identity === undefined ? await requestOfTriad(options) : await requestOfMachine(identity, options);
  await writeOutput(out, formatRequest(made));
  const licenses = made.licenses?.map(({ id }) => id) ?? [];
  if (options.json === true) {
    print(JSON.stringify({ file: out, servers: made.servers, licenses }));
    return 0;
  }
  printTable(
    ['SERVER', 'ADDRESS', 'HOST ID'],
    made.servers.map((one) => [one.name ?? '(this machine)', one.address, one.hostId ?? 'unknown']),
  );
  if (licenses.length > 0) print(`\nActive licenses: ${plain(licenses.join(', '))}`);
  print(`\nWrote ${out}. Send it to the vendor; it contains no secret.`);
  return 0;
}

async function requestOfMachine(directory: string, options: RequestOptions): Promise<LicenseRequest> {
  const { name } = options;
  const address = requestedAddress(options.address);
  const { shape } = licenseServerSchema;
  if (!shape.name.optional().safeParse(name).success) throw usageError(`--name must be ${shape.name.description}.`);
  prepareDirectory(directory);
  const { publicKey, hostId } = await loadOrMakeIdentity(directory);
  return { licRequest: 1, servers: [{ name, address, key: publicKey, hostId }] };
}

async function requestOfTriad(options: RequestOptions): Promise<LicenseRequest> {
  const access = await resolveAccess(options);
  const answers = await askStatus(await resolveServers(options), access);
  const report = bestReport(answers);
  const source = answers.find((answer) => 'report' in answer && answer.report === report);
  if (source === undefined || !('report' in source)) {
    const [cause] = answers.flatMap((answer) => ('error' in answer ? [answer.error] : []));
    const advice = 'If the server is not running yet, run this command with --identity DIR on the server machine.';
    throw new LicError(errorCode(cause), `No server responded: ${errorMessage(cause)}\n${advice}`, { cause });
  }
  // Only administrators are told host ids.
  if (!source.isFull) throw tokenMissing();
  await using connection = await connect(source.server, access);
  const { license: text } = connection.welcome;
  const licenses: License[] =
    text === undefined ? [] : licensesInForce(splitLicenses(text).map((one) => parseLicense(one)));
  if (licenses[0] === undefined) throw new LicError('NOT_READY', `${source.server.address} has no license yet.`);
  const byRank = licenses[0].servers.toSorted((a, b) => a.rank - b.rank);
  const servers = byRank.map(({ rank, name, key, ...licensed }) => {
    const running = source.report.servers.find((server) => server.rank === rank);
    if (running?.hostId === undefined) {
      const why = running?.state === 'unreachable' ? 'it is unreachable' : 'its machine has none';
      const fallback = licensed.hostId === undefined ? 'no host id for it' : 'the host id from the license';
      printError(`Note: ${name} did not report a host id (${why}). The request therefore contains ${fallback}.`);
    }
    return {
      name,
      address: running?.addresses[0] ?? licensed.address,
      key,
      hostId: running?.hostId ?? licensed.hostId,
    };
  });
  if (servers.some(({ hostId }) => hostId === undefined))
    printError('If the vendor needs host ids, run `lic request --identity DIR` on each machine instead.');
  return { licRequest: 1, servers, licenses };
}
