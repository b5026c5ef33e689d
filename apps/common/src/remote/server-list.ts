import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { ClientOptions, TrustOptions } from '@lic/client';
import { parseServers, parseSetting, type Setting } from '@lic/client/node';
import { pastedSecret } from '@lic/core/internal';
import { errorCode, errorMessage, type TransportFactory } from '@lic/interfaces';
import { environmentProject } from '@lic/runtime/internal/input';
import { httpProxy, type TcpOptions, tcp } from '@lic/transport-tcp';
import { hasHostAndPort, isDialable, requireTransports } from '../config/address.ts';
import type { ServerConfig } from '../config/server-config.ts';
import { failureCause } from '../files/failure-cause.ts';
import { fileKinds } from '../files/file-kinds.ts';
import { readPem, readText } from '../files/read-file.ts';
import { readVendorKey } from '../keys/key-files.ts';
import { printError } from '../output/print.ts';
import { userName } from '../system/own-user.ts';
import { plugIns } from '../system/plug-ins.ts';
import { usageError } from '../system/usage-error.ts';
import { type ConfiguredTriad, configIn, configuredTriad, triadAddresses, unusableConfig } from './default-servers.ts';
import { findHostedSeats, type HostedSeats, namedActivation } from './hosted-seats.ts';
import type { Routed } from './routed-clients.ts';
import { wsOnDemand } from './ws-on-demand.ts';

/** Options of every command that connects to servers. */
export interface ConnectOptions {
  /** Comma-separated addresses. */
  readonly servers?: string;
  readonly vendorKey?: string;
  /** The directory of `lic setup` or `lic triad` on this machine. It provides the addresses, the vendor key and the admin tokens. */
  readonly dir?: string;
  /** A PEM file with the CAs that must have signed the certificates of `tls` and `wss` servers. */
  readonly ca?: string;
  /** The URL of an HTTP proxy. */
  readonly proxy?: string;
  /** For hosted seats: the URL of the vendor's service, or the id of an activation. */
  readonly activation?: string;
}

/** The same for a command that can also show an administrator's secret. */
export interface ServerListOptions extends ConnectOptions {
  readonly tokenFile?: string;
}

/** A server, with its admin token if known. */
export interface KnownServer {
  readonly address: string;
  /** Empty if only the address is known. */
  readonly name: string;
  readonly rank: number | undefined;
  readonly token: string | undefined;
}

/** Transports and trust for connections. */
export type Access = TrustOptions & {
  readonly transports: readonly TransportFactory[];
  readonly answerTimeoutMs?: number;
  /** What connections to hosted seats prove. */
  readonly access?: ClientOptions['access'];
};

/** {@link listServers}, with the secret of `lic login` for those that have no other. */
export async function resolveServers(options: ServerListOptions): Promise<readonly KnownServer[]> {
  const servers = await listServers(options);
  if (servers.every(({ token }) => token !== undefined)) return servers;
  const profile = (await hostedSeatsOf(options))?.profile;
  if (profile !== undefined) return servers.map((server) => ({ ...server, token: server.token ?? profile.secret }));
  const { findSignIn } = await import('./saved-sign-ins.ts');
  const signIn = await findSignIn(servers.map(({ address }) => address));
  return servers.map((server) => ({ ...server, token: server.token ?? signIn?.secret }));
}

/** The result of {@link hostedSeatsOf} for a command's options, so that the command asks the vendor's service once. */
const foundHosted = new WeakMap<ConnectOptions, Promise<HostedSeats | undefined>>();

/**
 * The hosted seats that a command uses: those that `--activation` or LIC_ACTIVATION names, else the activations of
 * `--vendor`, else any activation if this machine knows no servers. A profile of `lic login` comes before activations.
 */
export function hostedSeatsOf(
  options: ConnectOptions & { readonly vendor?: string | true; readonly isForSeats?: boolean },
): Promise<HostedSeats | undefined> {
  const find = async (): Promise<HostedSeats | undefined> => {
    if ((options.servers ?? options.dir) !== undefined) {
      if (options.activation === undefined) return undefined;
      throw usageError('--activation selects hosted seats, so it cannot be combined with --servers or --dir.');
    }
    // The option of lic lmstat may lack the name.
    const vendor = options.vendor === true ? undefined : options.vendor;
    const isNamed = (namedActivation(options) ?? vendor) !== undefined;
    if (!isNamed && (process.env['LIC_SERVERS'] || (await configuredTriad()) !== undefined)) return undefined;
    return findHostedSeats({ ...options, vendor }, resolveProxy(options));
  };
  const found = foundHosted.get(options) ?? find();
  foundHosted.set(options, found);
  return found;
}

/**
 * The servers to ask: `--servers`, else the triad in `--dir`, else {@link hostedSeatsOf hosted seats}, else LIC_SERVERS,
 * else those on this machine.
 */
export async function listServers(options: ServerListOptions): Promise<readonly KnownServer[]> {
  const { dir, servers, tokenFile } = options;
  const local = dir === undefined ? [] : ((await setUpIn(dir))?.servers ?? (await triadServers(dir)));
  const hosted = await (await hostedSeatsOf(options))?.route();
  const given =
    hosted?.destination.addresses.join() ?? servers ?? (dir === undefined ? serversFromEnvironment() : undefined);
  const explicitToken = tokenFile === undefined ? undefined : await readToken(tokenFile);
  const fallbackToken = tokenFromEnvironment();
  const found = given === undefined && (dir === undefined ? (await configuredTriad())?.servers : local);
  if (found)
    return found.map((server) => {
      const token = explicitToken ?? (dir === undefined ? undefined : server.token) ?? fallbackToken;
      // The admin token of this machine's server is not for the servers of other machines.
      const isForAnother = server.token === undefined && found.some((one) => one.token === token);
      return { ...server, token: isForAnother ? undefined : token };
    });
  const addresses = given === undefined ? triadAddresses : given.split(',').flatMap(addressesIn);
  return addresses.map((address) => {
    const known = local.find((server) => server.address === address);
    return { address, name: '', rank: undefined, token: explicitToken ?? known?.token ?? fallbackToken };
  });
}

/** An entry of `--servers` has a form that products accept, or is a whole address, which may also have an IPv6 zone. */
function addressesIn(entry: string): readonly string[] {
  if (isDialable(entry.trim()) && hasHostAndPort(entry.trim())) return [entry.trim()];
  try {
    const addresses = parseServers(entry, '--servers');
    if (addresses.length > 0) return requireTransports(addresses, '--servers');
  } catch (error) {
    throw usageError(errorMessage(error));
  }
  throw usageError('The server list contains an empty entry. Use host or host:port, separated by commas.');
}

/** Products read the same variable, so it accepts the same short forms. */
function serversFromEnvironment(): string | undefined {
  const text = process.env['LIC_SERVERS'];
  const { addresses, paths } = settingOf({});
  if (addresses.length === 0 && paths.length > 0)
    throw usageError('LIC_SERVERS lists only license files, but this command needs addresses. Pass --servers.');
  return text && addresses.join(',');
}

/** What `--servers` names, or else LIC_SERVERS unless there is a `--dir`. */
export function settingOf({ servers, dir }: ConnectOptions): Setting {
  const source = servers === undefined ? 'LIC_SERVERS' : '--servers';
  const variable = dir === undefined ? process.env['LIC_SERVERS'] : undefined;
  try {
    const { addresses, paths } = parseSetting(servers ?? variable ?? '', source);
    return { addresses: requireTransports(addresses, source), paths };
  } catch (error) {
    throw usageError(errorMessage(error));
  }
}

/** The secret in LIC_ADMIN_TOKEN, if it has one. */
export function tokenFromEnvironment(): string | undefined {
  return pastedSecret(process.env['LIC_ADMIN_TOKEN'] ?? '') || undefined;
}

/** Reads a secret. Throws `USAGE` if the file is missing or empty. */
export async function readToken(path: string): Promise<string> {
  const text = await readText(path, fileKinds.token);
  if (text.trim() === '')
    throw usageError(`The token file ${path} is empty: expected an administrator's secret or a server's admin.token.`);
  return pastedSecret(text);
}

/** Undefined if the directory has no server's configuration. */
async function setUpIn(directory: string): Promise<ConfiguredTriad | undefined> {
  const path = configIn(directory);
  const triad = path === undefined ? undefined : await configuredTriad(path);
  if (path === undefined || triad !== undefined) return triad;
  throw unusableConfig(path);
}

/** Imports the server's modules on demand: a job without `--dir` should not wait for them to load. */
async function triadServers(directory: string): Promise<readonly KnownServer[]> {
  const { adminTokenPath } = await import('../config/admin-token.ts');
  const known = await Promise.all(
    (await triadConfigs(directory)).map(async ({ name, rank, config }) => {
      const token = await readFile(adminTokenPath(config.data), 'utf8').catch(() => undefined);
      return { address: config.listen[0] ?? '', name, rank, token: token?.trim() };
    }),
  );
  return known.sort((a, b) => a.rank - b.rank);
}

async function triadConfigs(directory: string) {
  const text = await readFile(join(directory, 'license.json'), 'utf8').catch((error: unknown) => {
    if (failureCause(error) === 'system') throw usageError(`${directory} can't be read: ${errorMessage(error)}`);
    throw usageError(
      `${directory} is not a triad or server directory: it has no config.yaml, and its license.json can't be read (${errorCode(error)}). lic setup and lic triad create one with --dir. For other servers, pass --servers HOST and --vendor-key FILE instead.`,
    );
  });
  const { splitLicenses } = await import('@lic/core');
  const { servers } = JSON.parse(splitLicenses(text)[0]) as {
    readonly servers: readonly { readonly name: string; readonly rank: number }[];
  };
  const { readServerConfig } = await import('../config/server-config.ts');
  return Promise.all(
    servers.map(async ({ name, rank }): Promise<{ name: string; rank: number; config: ServerConfig }> => {
      return { name, rank, config: await readServerConfig(join(directory, name, 'config.yaml')) };
    }),
  );
}

/**
 * Transports and trust: from the options, else the triad's directory, else the environment, else the configuration that
 * lists the servers.
 *
 * @param isListed False if the servers are not those of {@link listServers}.
 */
export async function resolveAccess(options: ServerListOptions, isListed = true): Promise<Access> {
  const transports = await resolveTransports(options);
  const hosted = isListed ? await hostedSeatsOf(options) : undefined;
  if (hosted === undefined) return { ...(await resolveTrust(options, isListed)), transports };
  const { access } = (await hosted.route()).destination;
  // A record without it names the customer's own servers.
  if (access === undefined) return { vendorKey: hosted.vendorKey, transports };
  return { vendorKey: hosted.vendorKey, transports: hosted.ways.over(transports), access };
}

/** The transports with the CAs and the proxy of the options or the environment. */
export async function resolveTransports(options: ServerListOptions): Promise<readonly TransportFactory[]> {
  const path = options.ca ?? process.env['LIC_CA'];
  return transportsWith(path === undefined ? undefined : await readPem(path), resolveProxy(options));
}

/** `HTTPS_PROXY` is meant for the internet, where license servers usually are not. It serves only the vendor's service and hosted seats. */
export function resolveProxy({ proxy }: ServerListOptions): TcpOptions['proxy'] {
  try {
    return httpProxy(proxy ?? process.env['LIC_PROXY']);
  } catch (error) {
    throw usageError(`${proxy === undefined ? 'LIC_PROXY' : '--proxy'}: ${errorMessage(error)}`);
  }
}

/** The transports of the command. With `ca`, these CAs must have signed the certificates of servers. */
export function transportsWith(ca?: Uint8Array, proxy?: TcpOptions['proxy']): readonly TransportFactory[] {
  const options = { proxy, ...(ca && { tls: { dial: { ca: Buffer.from(ca) } } }) };
  return [tcp(options), wsOnDemand(options), ...plugIns().transports];
}

/** The vendor's public key: `--vendor-key`, else that of the triad in `--dir`, else LIC_VENDOR_KEY. */
export async function resolveVendorKey({ vendorKey, dir }: ServerListOptions): Promise<string | undefined> {
  const setUp = vendorKey === undefined && dir !== undefined ? await setUpIn(dir) : undefined;
  if (setUp !== undefined) return setUp.vendorKey;
  const path = vendorKey ?? (dir === undefined ? process.env['LIC_VENDOR_KEY'] : join(dir, 'vendor', 'vendor.pub'));
  return path === undefined ? undefined : readVendorKey(path);
}

async function resolveTrust(options: ServerListOptions, isListed: boolean): Promise<TrustOptions> {
  const isDefault = isListed && options.servers === undefined && !process.env['LIC_SERVERS'];
  const vendorKey = (await resolveVendorKey(options)) ?? (isDefault ? (await configuredTriad())?.vendorKey : undefined);
  if (vendorKey !== undefined) return { vendorKey };
  printError('servers not verified: neither --vendor-key nor LIC_VENDOR_KEY is set');
  return { insecure: true };
}

/** What seats are used for. Policy rules match on it: see the client's `Identity`. */
export interface Purpose {
  readonly project?: string;
  readonly product?: string;
}

/** Marks the options of a command that takes seats, so that {@link hostedSeatsOf} ignores an administrator's profile. */
export function forSeats<Options extends ConnectOptions>(options: Options): Options {
  return 'isForSeats' in options ? options : { ...options, isForSeats: true };
}

/** The client options for these command-line options. */
export async function clientOptions(given: ServerListOptions & Purpose): Promise<Routed<ClientOptions>> {
  const options = forSeats(given);
  const servers = (await listServers(options)).map(({ address }) => address);
  const route = await (await hostedSeatsOf(options))?.route();
  const serversOrigin = route ? "the vendor's service" : originOf(options);
  const access = await accessAs(options, true);
  // Seats that have moved to the customer's own servers are not followed any further.
  return { ...access, servers, serversOrigin, ...(access.access && { route }) };
}

/** Where the addresses are from, unless the command line shows that. */
export function originOf({ servers, dir }: ConnectOptions): string | undefined {
  return (servers ?? dir) === undefined && process.env['LIC_SERVERS'] ? 'LIC_SERVERS' : undefined;
}

/** The client options other than the servers. */
export async function accessAs(
  options: ServerListOptions & Purpose,
  isListed = false,
): Promise<Access & Pick<ClientOptions, 'identity' | 'agent'>> {
  const { project = environmentProject(), product } = options;
  const identity = { user: userName(), host: hostname(), project, product };
  return { ...(await resolveAccess(options, isListed)), identity, agent: 'lic' };
}
