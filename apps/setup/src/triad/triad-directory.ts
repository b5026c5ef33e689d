import { chmod } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { hasSharedLog } from '@lic/common/src/config/consensus-config.ts';
import { parseServerConfig, readServerConfig, type ServerConfigFile } from '@lic/common/src/config/server-config.ts';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { readIdentity } from '@lic/common/src/keys/key-files.ts';
import { probeWelcome } from '@lic/common/src/remote/probe.ts';
import { isServerTooOld } from '@lic/common/src/remote/server-release.ts';
import type { License } from '@lic/core';
import { needsSharedLog } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { checkListening } from '@lic/server/src/check/check-network.ts';
import { stringify } from 'yaml';
import type { TermsDraft } from './terms-draft.ts';
import { chooseLicense, exists, type LicenseChoice, type TriadLicense, triadPaths } from './triad-license.ts';

/** Options of {@link prepareTriadDirectory}. */
export interface TriadDirectoryOptions extends Omit<LicenseChoice, 'addressOf'> {
  readonly basePort: number;
  /** Over `tls` and `wss` instead of `tcp` and `ws`. */
  readonly tls?: boolean;
  /** Throws `LISTEN_FAILED` if other programs have the ports. */
  readonly checksPorts?: boolean;
  /** Further configuration keys for every server. */
  readonly overrides: Partial<ServerConfigFile>;
}

/** A server of the triad on this machine. */
export interface TriadServer {
  readonly rank: number;
  readonly name: string;
  readonly addresses: readonly string[];
  readonly configPath: string;
  readonly logPath: string;
}

/** A directory that is ready to run a triad. */
export interface TriadDirectory extends TriadLicense {
  readonly directory: string;
  /** The license was signed here and has never been served, so no client can hold seats from earlier servers. */
  readonly isNew: boolean;
  /** In the order of rank. */
  readonly servers: readonly TriadServer[];
}

/** Port distance between ranks. tcp uses the first port, ws the next. */
const portStep = 10;

/** The addresses of a rank on this machine. */
export function addressesOf(
  { basePort, tls }: Pick<TriadDirectoryOptions, 'basePort' | 'tls'>,
  rank: number,
): readonly string[] {
  const port = basePort + portStep * (rank - 1);
  const [stream, webSocket] = tls === true ? ['tls', 'wss'] : ['tcp', 'ws'];
  return [`${stream}://127.0.0.1:${port}`, `${webSocket}://127.0.0.1:${port + 1}`];
}

/** Prepares `directory`: keys, identities, the signed license and a configuration for each server. */
export async function prepareTriadDirectory(options: TriadDirectoryOptions): Promise<TriadDirectory> {
  const directory = resolve(options.directory);
  await makeTriadDirectory(directory);
  const addressOf = (rank: number): string => addressesOf(options, rank)[0] ?? '';
  const chosen = await chooseLicense({ ...options, directory, addressOf });
  const { license, text } = chosen;
  const drafts = license.servers.map(({ name, rank }) => draftServer({ options, directory, license, name, rank }));
  const limit = needsSharedLog(license);
  if (limit !== null && !hasSharedLog(options.overrides)) throw new LicError('SERVERS_NEED_SHARED_LOG', limit);
  await checkNotRunning(directory, license.servers);
  const servers = drafts.map(({ server }) => server);
  const isFirstStart = !(await Promise.all(servers.map(({ configPath }) => exists(configPath)))).includes(true);
  if (options.checksPorts === true) await checkPorts(servers, isFirstStart);
  for (const draft of drafts) await writeServer(draft, triadPaths(directory).serverLicense(draft.server.name), text);
  const isNew = isFirstStart && options.license === undefined && (await exists(triadPaths(directory).vendorKey));
  return { ...chosen, directory, isNew, servers: servers.sort((a, b) => a.rank - b.rank) };
}

/** Creates the directory if it is missing. Git ignores it: it is often inside a project, and contains private keys. */
export async function makeTriadDirectory(directory: string): Promise<void> {
  if (await privateDirectory(directory)) await replaceFile(join(directory, '.gitignore'), '*\n');
}

/** Creates a directory that only its owner can read, since it holds keys and tokens. Returns whether it is new. */
async function privateDirectory(path: string): Promise<boolean> {
  const isNew = !(await exists(path));
  await makeDirectory(path);
  if (isNew) await chmod(path, 0o700);
  return isNew;
}

/** The configuration to write for a server. */
interface ServerDraft {
  readonly server: TriadServer;
  readonly yaml: string;
}

/** Throws `ALREADY_RUNNING` if one of these servers runs: two triads would use the same ports and data. */
export async function checkNotRunning(directory: string, servers: TermsDraft['servers']): Promise<void> {
  const paths = triadPaths(directory);
  const running = await Promise.all(servers.map(({ name }) => runningAt(name, paths.config(name))));
  const who = running.filter((one) => one !== undefined).join(', ');
  if (who === '') return;
  throw new LicError('ALREADY_RUNNING', `Servers from this directory are already running: ${who}. Stop them first.`);
}

/** Names a configured server if it runs. A server with another key at its address is left to the check of the ports. */
async function runningAt(name: string, configPath: string): Promise<string | undefined> {
  if (!(await exists(configPath))) return undefined;
  const config = await readServerConfig(configPath);
  const address = config.listen[0] ?? '';
  const answer = await probeWelcome(address).catch((error: unknown) => {
    if (!isServerTooOld(error)) throw error;
    return 'stalled' as const;
  });
  if (answer === 'silent') return undefined;
  const isOwn = answer === 'stalled' || answer.server.key === (await readIdentity(config.identity)).publicKey;
  return isOwn ? `${name} at ${address}` : undefined;
}

/**
 * The first start needs all ports, since a triad forms only with all its servers. Later, one server with free ports is
 * enough.
 */
async function checkPorts(servers: readonly TriadServer[], needsAll: boolean): Promise<void> {
  const taken: string[] = [];
  for (const { addresses } of servers) {
    const findings = await checkListening(addresses);
    taken.push(...addresses.filter((_, at) => findings[at]?.code === 'EADDRINUSE').slice(0, 1));
  }
  if (taken.length < (needsAll ? 1 : servers.length)) return;
  throw new LicError(
    'LISTEN_FAILED',
    `Another program is listening on ${taken.join(', ')}, perhaps another lic triad. Stop it, or choose other ports with --base-port.`,
  );
}

function draftServer(parts: {
  readonly options: TriadDirectoryOptions;
  readonly directory: string;
  readonly license: License;
  readonly name: string;
  readonly rank: number;
}): ServerDraft {
  const { options, directory, license, name, rank } = parts;
  const serverDirectory = triadPaths(directory).server(name);
  const addresses = addressesOf(options, rank);
  const config: ServerConfigFile = {
    license: 'license.json',
    vendorKey: '../vendor/vendor.pub',
    identity: 'identity.key',
    data: 'data',
    listen: [...addresses],
    servers: license.servers.map((server) => ({
      name: server.name,
      addresses: [...addressesOf(options, server.rank)],
    })),
    ...options.overrides,
  };
  const configPath = triadPaths(directory).config(name);
  const yaml = `# Written by \`lic triad\` at each start: changes are lost.\n${stringify(config)}`;
  parseServerConfig(yaml, configPath);
  return { yaml, server: { rank, name, addresses, configPath, logPath: join(serverDirectory, 'server.log') } };
}

async function writeServer({ server, yaml }: ServerDraft, licensePath: string, text: string): Promise<void> {
  await privateDirectory(dirname(server.configPath));
  // Later the server updates its file from the log.
  if (!(await exists(licensePath))) await replaceFile(licensePath, text);
  await replaceFile(server.configPath, yaml, 'private');
}
